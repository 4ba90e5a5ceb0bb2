-- A program whose worker ends before it has told a result.
hostExit()

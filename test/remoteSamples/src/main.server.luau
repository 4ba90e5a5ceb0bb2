require(script.Parent.chaos)

-- Lets chaos see whether one of a server's edits is running, through src/editing/draftStack.ts. Other
-- libraries have no such list, and no drafts.

export type OpenEdits = { watch: (module: any, exports: any) -> (), isEditing: () -> boolean }

return function(): OpenEdits
	-- One list for each copy of Baton.
	local lists: { { any } } = {}
	local edits = {}

	-- Call this for each module that the server has loaded.
	function edits.watch(module: any, exports: any)
		local drafts = module.Name == "draftStack" and type(exports) == "table" and rawget(exports, "openDrafts")
		if drafts then
			table.insert(lists, drafts)
		end
	end

	function edits.isEditing(): boolean
		for _, drafts in lists do
			if #drafts > 0 then
				return true
			end
		end
		return false
	end

	return edits
end

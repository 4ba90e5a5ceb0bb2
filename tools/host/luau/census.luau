-- Counts the entries of the tables that a tracked build of Baton has made (tools/soak/trackedBuild.ts). Luau cannot read
-- a closure's variables, so a walk from the driver would miss every table that only a closure holds.

type Counts = { [string]: number }
type Table = { [any]: any }

export type Census = {
	-- The build's global: for each site, a function that registers a new table and returns it.
	sites: { [string]: (Table) -> Table },
	-- Returns the entries by site. Collect garbage first.
	count: () -> Counts,
	-- Clears every registered table, which ends that copy of Baton.
	empty: () -> (),
}

-- The site of tables that no constructor of Baton has made, such as clones and decoded records.
local COPIES = "copies"
-- The tables of this module are counted for the module that uses them, because each use has a limit of its own.
local CONTAINER = "recentSet"

-- Returns the name of the innermost running module that is neither this one nor the container.
local function userOfContainer(): string
	local level = 3
	while string.find(debug.info(level, "s"), CONTAINER, 1, true) do
		level += 1
	end
	return string.match(debug.info(level, "s"), "%w+$") :: string
end

return function(): Census
	local siteOf: { [Table]: string } = setmetatable({}, { __mode = "k" }) :: any

	local sites = setmetatable({}, {
		__index = function(known: Table, site: string): (Table) -> Table
			local isContainer = string.find(site, CONTAINER, 1, true) ~= nil
			known[site] = function(made: Table): Table
				siteOf[made] = if isContainer then `{userOfContainer()}: {site}` else site
				return made
			end
			return known[site]
		end,
	})

	local function count(): Counts
		local counts: Counts = {}
		local seen: { [Table]: boolean } = {}
		local function add(found: Table, site: string)
			for key, value in next, found do
				counts[site] = (counts[site] or 0) + 1
				for _, each in { key, value } do
					-- An untracked table with a metatable is an object of the emulator.
					if type(each) == "table" and not siteOf[each] and not seen[each] and not getmetatable(each) then
						seen[each] = true
						add(each, COPIES)
					end
				end
			end
		end
		for made, site in siteOf do
			add(made, site)
		end
		return counts
	end

	local function empty()
		for made in siteOf do
			if not table.isfrozen(made) then
				table.clear(made)
			end
		end
	end

	return { sites = sites :: any, count = count, empty = empty }
end

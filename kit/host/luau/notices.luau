-- What fails no spec, but may mean that a game did not run: see `Notice` in kit/host/protocol.ts.

local tree = import("tree")

export type Notice = { kind: "wait" | "warning", text: string, trace: string }
-- What a server had to tell when it was last looked at.
type Watch = { found: { Notice } }
type Collect = () -> { Notice }

local notices = {}

-- Whether somebody listens. If not, nothing is kept: a search plays thousands of servers.
notices.isEnabled = false
-- Under injected faults, warnings and interrupted waits are normal: only waits that Roblox would warn of count.
notices.onlyStuck = false

local watches: { Watch } = {}
-- Weak, so that a server is freed once no spec can reach it. A later spec may still play on one that `beforeAll` has made.
local collectors: { [Watch]: Collect } = setmetatable({}, { __mode = "v" })
-- Keeps new servers until they have been looked at.
local unseen: { Collect } = {}

-- Watches a server. `warnings` is its list, which may be added to; `traces` has the traceback of a warning by its text.
function notices.watch(world: any, warnings: { string }, traces: { [string]: string }, isExpected: (string) -> boolean)
	if not notices.isEnabled then
		return
	end
	function world.collectNotices(): { Notice }
		local found, seen = {}, {}
		for _, wait in world.waits do
			-- The children of a character that has left can no longer come.
			local matters = not wait.owner.isDestroyed and (wait.isStuck or not (notices.onlyStuck or wait.parent.isDestroyed))
			local text = `{tree.fullName(wait.parent)}:WaitForChild("{wait.name}")`
			if matters and coroutine.status(wait.thread) == "suspended" and not isExpected(text) then
				table.insert(found, { kind = "wait", text = text, trace = debug.traceback(wait.thread) })
				seen[wait.warning or text] = true
			end
		end
		for _, text in if notices.onlyStuck then {} else warnings do
			if not seen[text] and not isExpected(text) then
				table.insert(found, { kind = "warning", text = text, trace = traces[text] or "" })
			end
			seen[text] = true
		end
		return found
	end
	local watch: Watch = { found = {} }
	table.insert(watches, watch)
	table.insert(unseen, world.collectNotices)
	collectors[watch] = world.collectNotices
end

-- Notes what each server has to tell by now, and lets go of them all.
function notices.look()
	for watch, collect in collectors do
		watch.found = collect()
	end
	table.clear(unseen)
end

-- Reports on the servers that were watched since the last call, and forgets them.
function notices.flush(report: (Notice) -> ())
	notices.look()
	for _, watch in watches do
		for _, notice in watch.found do
			report(notice)
		end
	end
	table.clear(watches)
	table.clear(collectors)
end

return notices

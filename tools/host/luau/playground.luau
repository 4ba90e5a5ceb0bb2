-- Plays one case as the page's worker does, once for each list of faults. Semicolons separate the lists.

local record = import("../../../playground/worker/record")
for _, mishaps in ipairs(string.split(hostArgument("mishaps"), ";")) do
	record(hostArgument("case"), mishaps)
end
hostEmit('{"type":"end"}')

// A spec requires this on a server, to get that server's own copy of the package.
export {
	DataDriver,
	editing,
	leaderboard,
	memoryBackend,
	MemoryRecords,
	receipts,
	trade,
	transaction,
} from "@rbxts/baton";

// A spec requires this on a server, to get that server's own copies of these packages.
export { effect, flags } from "@rbxts/charm";
export { createCollection } from "@rbxts/lapis";
export const ServerPromise = Promise;

// The API for clients. It loads no server code.
export { Replica } from "./receiver";
export { replica, replicas } from "./replica";
export { Replicas } from "./gallery";
export { fromStored, Stored } from "../data/robloxValues";

/// <reference types="@rbxts/testez/globals" preserve="true" />

export { Client, Cloud, GameServer } from "./cloud";
export type { ServerGlobals } from "./globals";
export type { CloudOptions, GameServerOptions } from "./options";
export type { StoredKeys } from "../cloud/datastore/stored-keys";
export type { Fault, FaultEffect, FaultHandle } from "../cloud/faults";
export type { WebHandler, WebRequest, WebResponse } from "../cloud/http/web";
export type { ServiceName } from "../cloud/latency";
export type { Calm, Chaos, ChaosPlayer, DataSource, Purchase, StoredData } from "../chaos/chaos";

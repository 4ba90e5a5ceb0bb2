import { commandRemote } from "../shared/remotes";
import { showPanel } from "./panel";
import { showShop } from "./shop";
import { showTradeWindow } from "./tradeWindow";
import { banner } from "./windows";

const reply = banner();
commandRemote.OnClientEvent.Connect((message: string) => (reply.Text = message));

showShop();
showTradeWindow();
showPanel();

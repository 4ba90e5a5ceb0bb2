/** The ID of the developer product that grants {@link PACK_COINS}. Replace it with your own. */
export const COIN_PACK = 1234567;
export const PACK_COINS = 100;

/** The user IDs that can use the test panel, in addition to the owner and to every player in Studio. */
export const TESTERS: ReadonlyArray<number> = [];

export const START_COINS = 100;
/** A player can earn one coin in this many seconds. */
export const EARN_SECONDS = 0.2;
export const SHOP: ReadonlyArray<{ readonly kind: string; readonly price: number }> = [
	{ kind: "shield", price: 20 },
	{ kind: "bow", price: 50 },
];
/** The most coins that one trade can move. */
export const MAX_PRICE = 1_000_000;
/** The most items that a player can have. */
export const CAPACITY = 20;
export const INVITATION_SECONDS = 30;
/** The time between the second confirmation and the trade, in which either player can still cancel. */
export const COUNTDOWN_SECONDS = 3;
/** How many trades a player's data remembers. */
export const HISTORY_LENGTH = 5;

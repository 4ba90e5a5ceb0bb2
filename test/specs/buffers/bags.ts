import { Profile } from "../../../src/session/profile";
import { World } from "../../../kit/cloud/world";
import { Game, GameOptions } from "../game";

/** Data with a buffer at some depth. */
export interface Bag {
	readonly coins: number;
	readonly house: { readonly map: buffer };
}

/** Returns the bytes of the house's map, as text. */
export function mapOf(data: Bag): string {
	return buffer.tostring(data.house.map);
}

/** Writes `text` into the buffer of `data`, in place. */
export function scribble(data: Bag, text = "X"): void {
	buffer.writestring(data.house.map, 0, text);
}

export function houseOf(text: string): Bag["house"] {
	return { map: buffer.fromstring(text) };
}

/** A server whose players have a house with a map. */
export class Village extends Game<Bag> {
	public constructor(world: World, options: GameOptions<Bag> = {}) {
		super(world, { ...options, driver: { defaults: { coins: 0, house: houseOf("....") }, ...options.driver } });
	}

	/** Returns the stored map as text. */
	public storedMap(key?: string): string {
		return mapOf(this.record(key)!.Data as Bag);
	}

	/** Gives a profile another map, and returns the buffer that was handed in. */
	public build(profile: Profile<Bag>, text: string): Bag {
		const handed: Bag = { coins: 1, house: houseOf(text) };
		this.run(() => profile.update(() => handed)).unwrap();
		return handed;
	}
}

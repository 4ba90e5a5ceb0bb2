// A one-line function such as `(data, on) => (data.banned = on)` can return false by accident. A product, message,
// `give` or `refund` would then be retried for ever, so their types reject it.

/** Any return value. Unlike `unknown`, as a constraint it keeps TypeScript from widening `true` to `boolean`. */
// eslint-disable-next-line roblox-ts/no-null -- `unknown` is assignable only to a union with null
export type AnyAnswer = boolean | defined | void | null | undefined;

/** The compiler prints this name for a function that it rejects. */
interface UseBracesAndReturnOnlyToDecline {
	readonly _braces: true;
}

/** Accepts the return type `A` if it cannot be false, or if some path returns nothing. */
export type NotFalseByAccident<A> = undefined extends A
	? unknown
	: false extends A
		? UseBracesAndReturnOnlyToDecline
		: unknown;

/** Accepts any return type `A` except false alone. A product may return true on one path and false on another. */
export type NotAlwaysFalse<A> = true extends A ? unknown : NotFalseByAccident<A>;

/** The return type of `give` or `refund`. TypeScript infers `A` from the function, and then checks it. */
export type StepAnswer<A> = A & NoInfer<NotFalseByAccident<A>>;

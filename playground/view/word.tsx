import type { ComponentChildren } from "preact";
import { useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import { type Meaning, meanings } from "../words.ts";

interface Props {
	readonly of: Meaning;
	readonly children: ComponentChildren;
}

/** The widest that an explanation gets, and its distance from the edges of the window, in pixels; style.css knows both. */
const WIDTH = 288;
const EDGE = 8;

/** A word that says what it means: under the pointer, with the focus, and after a tap. */
export function Word({ of, children }: Props) {
	const id = useId();
	const word = useRef<HTMLButtonElement>(null);
	const [place, setPlace] = useState<{ readonly left: string; readonly top: string }>();
	const show = (): void => {
		const { left, bottom } = word.current!.getBoundingClientRect();
		const inside = Math.max(EDGE, Math.min(left, innerWidth - WIDTH - EDGE));
		setPlace({ left: `${inside}px`, top: `${bottom + 4}px` });
	};
	const hide = (): void => {
		setPlace(undefined);
	};
	// On a device with a mouse and a touch screen, this event follows a tap at once.
	const onMouseLeave = (): void => {
		if (document.activeElement !== word.current) hide();
	};
	const isShown = place !== undefined;
	// At once, and not after the next frame: a key that follows quickly has to be heard, too.
	useLayoutEffect(() => {
		if (!isShown) return undefined;
		const onPress = (event: Event): void => {
			if (event.target !== word.current) hide();
		};
		const onKey = (event: KeyboardEvent): void => {
			if (event.key === "Escape") hide();
		};
		addEventListener("pointerdown", onPress);
		addEventListener("keydown", onKey);
		// The explanation has a fixed position, so it must follow its word.
		addEventListener("scroll", show, { capture: true });
		return () => {
			removeEventListener("pointerdown", onPress);
			removeEventListener("keydown", onKey);
			removeEventListener("scroll", show, { capture: true });
		};
	}, [isShown]);

	return (
		<>
			<button
				type="button"
				class="word-term"
				ref={word}
				aria-describedby={id}
				onMouseEnter={show}
				onMouseLeave={onMouseLeave}
				onFocus={show}
				onBlur={hide}
				onClick={show}
			>
				{children}
			</button>
			<span role="tooltip" id={id} class="meaning" hidden={!isShown} style={place}>
				{meanings[of]}
			</span>
		</>
	);
}

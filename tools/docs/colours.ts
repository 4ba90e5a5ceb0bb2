/** The CSS colours of a picture in one theme. */
export interface Colours {
	readonly ink: string;
	readonly quiet: string;
	readonly play: string;
	readonly wait: string;
	readonly crash: string;
	readonly onPlay: string;
	readonly onWait: string;
}

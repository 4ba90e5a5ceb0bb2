/** The tests of `npm test`, of `npm run test:rest` and of `npm run test:all`. The first two partition the third. */
export type Scope = "short" | "rest" | "all";

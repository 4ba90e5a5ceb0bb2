/**
 * The tests of `npm test`, of `npm run test:rest` and of `npm run test:all`. The first two have no test in common.
 * Only the third plays all fixed seeds, and the examples of the releases before the last.
 */
export type Scope = "short" | "rest" | "all";

/** The environment variable from which the process of a Node test learns the scope. */
export const SCOPE_VARIABLE = "BATON_TEST_SCOPE";

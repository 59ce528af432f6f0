/** Finds the running restricted nodes that a result omits. */

import type { Answer } from "./ledger.js";

const REASON = "(?:did not list its files|has logs that changed)";
const SKIPPED = new RegExp(`(?:logs of (\\S+) were skipped, because it|because (\\S+)) ${REASON}`);

/** `texts` are the notes and the missing input of an incomplete result. It has no other field for these nodes. */
export const skippedNodes = (texts: readonly string[]): Answer["absent"] =>
  texts.flatMap((text) => {
    const [, inNote, node = inNote] = SKIPPED.exec(text) ?? [];
    return node === undefined ? [] : { node, keptUntilMs: 0 };
  });

/** Finds a literal that every match contains. Kernels use it as a SIMD prefilter. */

import { REPLACEMENT } from "./code-sets.js";
import type { PatternNode } from "./pattern.js";

export interface RequiredLiteral {
  readonly text: string;
  /** Whether every match starts with it, so that the text before its first occurrence can be skipped. */
  readonly isAtStart: boolean;
}

type Run = RequiredLiteral & { text: string };

/** Returns the longest literal that the pattern requires, or undefined. */
export function requiredLiteral(node: PatternNode): RequiredLiteral | undefined {
  const runs: Run[] = [{ text: "", isAtStart: true }];
  collect(node, runs);
  let best: Run | undefined;
  for (const run of runs) if (run.text.length > (best?.text.length ?? 0)) best = run;
  return best;
}

/** Returns the literal prefix of every match, which may be empty. */
export function literalPrefixOf(node: PatternNode): string {
  const first: Run = { text: "", isAtStart: true };
  collect(node, [first]);
  return first.text;
}

/** Extends the last run, and starts a new one after anything that is not a single code point. */
function collect(node: PatternNode, runs: Run[]): void {
  switch (node.kind) {
    case "empty":
      return;
    case "set": {
      const [range] = node.ranges;
      const last = runs.at(-1);
      // U+FFFD also matches invalid UTF-8, which does not contain its bytes.
      const isSingle =
        node.ranges.length === 1 && range !== undefined && range[0] === range[1] && range[0] !== REPLACEMENT;
      if (isSingle && last !== undefined) last.text += String.fromCodePoint(range[0]);
      else breakRun(runs);
      return;
    }
    case "sequence":
      for (const part of node.parts) collect(part, runs);
      return;
    case "group":
      collect(node.node, runs);
      return;
    case "repeat":
      if (node.min > 0) collect(node.node, runs);
      breakRun(runs);
      return;
    case "choice":
    case "assertion":
      breakRun(runs);
  }
}

const breakRun = (runs: Run[]): void => {
  runs.push({ text: "", isAtStart: false });
};

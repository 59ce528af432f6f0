/** Which of several nodes to ask: the first that answers. */

import { nodeProblem } from "../../node/adapters/grpc/node-problem.js";

/** A node that is silent for so long is no reason to wait with the next one; it may still be the first to answer. */
const PATIENCE_MS = 1_000;

export interface UnansweredNode {
  readonly address: string;
  /** A sentence that names the address. */
  readonly problem: string;
}

/** `HOST:PORT` of a node that answers, or why none of them does. */
export function findNode(
  addresses: readonly string[],
  problemAt: typeof nodeProblem = nodeProblem,
): Promise<string | readonly UnansweredNode[]> {
  return new Promise((resolve) => {
    const unanswered: UnansweredNode[] = [];
    const others = new AbortController();
    let begun = 0;
    let patience: NodeJS.Timeout | undefined;
    const end = (outcome: string | readonly UnansweredNode[]): void => {
      clearTimeout(patience);
      others.abort();
      resolve(outcome);
    };
    const tryNext = (): void => {
      clearTimeout(patience);
      const address = addresses[begun];
      if (address === undefined) return;
      begun += 1;
      patience = setTimeout(tryNext, PATIENCE_MS);
      void problemAt(address, others.signal).then((problem) => {
        if (others.signal.aborted) return;
        if (problem === undefined) return end(address);
        unanswered.push({ address, problem });
        if (unanswered.length === addresses.length) end(unanswered);
        else tryNext();
      });
    };
    tryNext();
  });
}

/** What to tell a person of nodes of which none answers. */
export const noNodeAnswers = (unanswered: readonly UnansweredNode[]): string =>
  [...new Set(unanswered.map(({ problem }) => problem))].join("\n");

/** Finds the first of several nodes that responds. */

import { nodeProblem } from "../../transport/grpc/node-problem.js";

/** Delay before the next address is tried in parallel. A slow node can still win. */
const STAGGER_MS = 1_000;

/** Returns the address of a node that responds, or an error message for each address, which includes the address. */
export function findNode(
  addresses: readonly string[],
  problemAt: typeof nodeProblem = nodeProblem,
): Promise<string | readonly string[]> {
  return new Promise((resolve) => {
    const unanswered: string[] = [];
    const others = new AbortController();
    let started = 0;
    let timer: NodeJS.Timeout | undefined;
    const end = (outcome: string | readonly string[]): void => {
      clearTimeout(timer);
      others.abort();
      resolve(outcome);
    };
    const tryNext = (): void => {
      clearTimeout(timer);
      const address = addresses[started];
      if (address === undefined) return;
      started += 1;
      timer = setTimeout(tryNext, STAGGER_MS);
      void problemAt(address, others.signal).then((problem) => {
        if (others.signal.aborted) return;
        if (problem === undefined) return end(address);
        unanswered.push(problem);
        if (unanswered.length === addresses.length) end(unanswered);
        else tryNext();
      });
    };
    tryNext();
  });
}

export const noNodeRespondsError = (unanswered: readonly string[]): string => [...new Set(unanswered)].join("\n");

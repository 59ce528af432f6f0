/** Finds the first of several nodes that responds. */

import { nodeProblem } from "../../transport/grpc/node-problem.js";

/** Delay before the next address is tried in parallel. A slow node can still win. */
const STAGGER_MS = 1_000;

export interface UnresponsiveNode {
  readonly address: string;
  /** An error message that includes the address. */
  readonly problem: string;
}

/** Returns the address of a node that responds, or the error for each address. */
export function findNode(
  addresses: readonly string[],
  problemAt: typeof nodeProblem = nodeProblem,
): Promise<string | readonly UnresponsiveNode[]> {
  return new Promise((resolve) => {
    const unanswered: UnresponsiveNode[] = [];
    const others = new AbortController();
    let started = 0;
    let timer: NodeJS.Timeout | undefined;
    const end = (outcome: string | readonly UnresponsiveNode[]): void => {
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
        unanswered.push({ address, problem });
        if (unanswered.length === addresses.length) end(unanswered);
        else tryNext();
      });
    };
    tryNext();
  });
}

export const noNodeRespondsError = (unanswered: readonly UnresponsiveNode[]): string =>
  [...new Set(unanswered.map(({ problem }) => problem))].join("\n");

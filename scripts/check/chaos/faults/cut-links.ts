/** Cuts directed links for the duration of a fault. */

import type { Arena } from "../arena.js";
import type { NodeAddresses } from "../host.js";

export type Cut = readonly [from: number, to: number];

export const bothWays = (from: number, to: number): readonly Cut[] => [
  [from, to],
  [to, from],
];

export async function cutAll(
  { host }: Arena,
  cuts: readonly Cut[],
  port?: keyof NodeAddresses,
): Promise<() => Promise<void>> {
  for (const [from, to] of cuts) await host.links?.cut(from, to, port);
  return async () => {
    for (const [from, to] of cuts) await host.links?.restore(from, to, port);
  };
}

export const cutsText = (cuts: readonly Cut[]): string => cuts.map(([from, to]) => `${from}→${to}`).join(" ");

/** Cuts directed links for the duration of a fault. */

import type { Arena } from "../arena.js";

export type Cut = readonly [from: number, to: number];

export const bothWays = (from: number, to: number): readonly Cut[] => [
  [from, to],
  [to, from],
];

export async function cutAll({ host }: Arena, cuts: readonly Cut[]): Promise<() => Promise<void>> {
  for (const [from, to] of cuts) await host.links?.cut(from, to);
  return async () => {
    for (const [from, to] of cuts) await host.links?.restore(from, to);
  };
}

export const cutsText = (cuts: readonly Cut[]): string => cuts.map(([from, to]) => `${from}→${to}`).join(" ");

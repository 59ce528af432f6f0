/**
 * Which directories and members a page can tell apart at every time. This is chosen before the cells are counted: a cell takes
 * about five characters of the page, and counting what does not fit takes longer than all else.
 */

/** Of the table without members; those of few members have about twice as many. */
const MAX_TOTAL_CELLS = 4000;
const MAX_TABLE_CELLS = 16_000;
/** Whatever they take: panels show about so many. */
export const MIN_MEMBERS = 30;

/** How the requests of a log are spread. */
export interface Spread {
  readonly slots: number;
  /** Parts of the requests that each status class has, of people and of bots; 1 together. */
  readonly kindShares: readonly number[];
}

export interface Counted {
  readonly name: string;
  readonly hits: number;
}

/** Cells that so many requests fill, which come at random times. */
const cellsOf = (hits: number, { slots, kindShares }: Spread): number =>
  kindShares.reduce((sum, share) => sum + slots * -Math.expm1((-hits * share) / slots), 0);

/** As many directories as fit the table without members, the largest first. */
export function fittingSections<Section extends Counted>(
  sections: readonly Section[],
  requests: number,
  spread: Spread,
): readonly Section[] {
  return firstWithin(sections, MAX_TOTAL_CELLS - cellsOf(requests, spread), 0, ({ hits }) => cellsOf(hits, spread));
}

/** The largest members. `sections`: requests of each directory that a member may be asked for in; 1 for a path. */
export function fittingMembers(
  members: readonly Counted[],
  spread: Spread,
  sectionShares: readonly number[],
): readonly string[] {
  const cells = ({ hits }: Counted): number =>
    sectionShares.reduce((sum, share) => sum + cellsOf(hits * share, spread), 0);
  return firstWithin(members, MAX_TABLE_CELLS, MIN_MEMBERS, cells).map(({ name }) => name);
}

/** The first ones whose sizes fit together, `least` of them in any case. */
function firstWithin<One>(
  all: readonly One[],
  most: number,
  least: number,
  sizeOf: (one: One) => number,
): readonly One[] {
  let size = 0;
  const end = all.findIndex((one, index) => {
    size += sizeOf(one);
    return index >= least && size > most;
  });
  return end < 0 ? all : all.slice(0, end);
}

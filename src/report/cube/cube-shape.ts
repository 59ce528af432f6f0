/** Chooses a cube's dimensions: time slots, directories and the named members of each table. */

import type { QueryAnswer } from "../../analysis/run-query.js";
import { rowsOf } from "../answer-rows.js";
import { localSpan } from "../local-time.js";
import type { ReportSummary } from "../report-model.js";
import type { QueryParameters } from "../report-queries.js";
import { HOUR, slotSecondsOf } from "../time-slots.js";
import { MAX_SECTIONS } from "./cell-key.js";
import {
  type CellShape,
  cellQuery,
  MEMBERS,
  type MemberTable,
  namesThatFit,
  tablesFor,
  visitorQuery,
} from "./cube-queries.js";
import { type Counted, type Distribution, fittingMembers, fittingSections, MIN_MEMBERS } from "./fit-cells.js";
import { notableMembers, type Ranking, withNotable } from "./notable-members.js";

/** Up to this many requests, every visitor is included. */
const MAX_FOLLOWED_REQUESTS = 24_000;
/** Approximate number of requests whose visitors are sampled in a larger log, where the tables need more space. */
const FOLLOWED_OF_MANY = 12_000;
const DEEPEST_SECTION = 3;
/** Maximum length of a directory in characters, since every query lists all directories. */
const LONGEST_SECTION = 100;
const MIN_SECTION_SHARE = 0.01;

export interface ShapeSource {
  readonly parameters: QueryParameters;
  readonly summary: ReportSummary;
  /** Results of the ranking queries. */
  readonly members: ReadonlyMap<Ranking, QueryAnswer>;
}

interface CubeShape extends CellShape {
  /** The members chosen by size, largest first. */
  readonly largest: CellShape["members"];
}

/**
 * Returns a shape that fits a page, or undefined without timestamps. `share` is the fraction of the log behind the
 * results. For a sample, extra members are named so that they are likely to include those of the whole log.
 */
export function shapeOf(source: ShapeSource, share = 1): CubeShape | undefined {
  const { summary, members } = source;
  const times = localSpan(summary, source.parameters.timeZone);
  if (times === undefined) return undefined;
  const [firstTime, lastTime] = times;
  const requests = summary.requests / share;
  const slotSeconds = slotSecondsOf(lastTime - firstTime);
  const spread = spreadOf(summary, 1 + Math.floor((lastTime - firstTime) / slotSeconds));
  const counted = largestMembers(source, share);
  const sections = fittingSections(largeSections(sectionHits(counted), requests), requests, spread);
  const sectionShares = sharesOf(sections, requests);
  const names = [...counted].map(([name, all]) => {
    const shares = isOfPaths(name) || name === "route" ? [1] : sectionShares;
    const fitting = fittingMembers(all, spread, shares).length;
    const named = share === 1 ? fitting : likelyMembers(all, fitting, share);
    return [name, all.slice(0, named).map((member) => member.name)] as const;
  });
  return {
    slotSeconds,
    sections: ["/", ...sections.map(({ name }) => name).sort()],
    largest: new Map(names),
    members: new Map(
      names.map(([name, all]) => [
        name,
        namesThatFit(name, withNotable(all, notableMembers(members, name, share < 1))),
      ]),
    ),
    ownSites: summary.ownSites,
    visitorStep: requests <= MAX_FOLLOWED_REQUESTS ? 1 : stepFrom(Math.ceil(requests / FOLLOWED_OF_MANY)),
  };
}

/**
 * Avoids multiples of 2, 3 and 5, which divide the microseconds of a day, so that the sample varies by day. Small steps
 * are kept, since they leave enough visitors.
 */
function stepFrom(min: number): number {
  let step = min;
  while (step > 7 && [2, 3, 5].some((factor) => step % factor === 0)) step += 1;
  return step;
}

/** Returns how many of the members that fit must not be missing. */
const neededMembers = (fitting: number): number => Math.max(MIN_MEMBERS, Math.ceil(fitting / 2));

/** A member's sample count falls more than this many standard deviations below its mean once in 700 times. */
const MAX_DEVIATIONS = 3;
/** Headroom, so that most of the members that fit are included. */
const MORE_MEMBERS = 1.5;

/** Returns how many of a sample's largest members are likely to include all required members of the whole log. */
function likelyMembers(all: readonly Counted[], fitting: number, share: number): number {
  const last = all[neededMembers(fitting) - 1];
  if (last === undefined) return all.length;
  const sampled = last.hits * share;
  const min = (sampled - MAX_DEVIATIONS * Math.sqrt(sampled)) / share;
  const smaller = all.findIndex(({ hits }) => hits < min);
  return Math.max(smaller < 0 ? all.length : smaller, Math.ceil(MORE_MEMBERS * fitting));
}

/** Returns the tables that have members in these logs. */
const tablesOf = (parameters: QueryParameters, { slotSeconds, members }: CellShape): readonly MemberTable[] =>
  // A format may define a field that this log never fills.
  tablesFor(parameters, slotSeconds > HOUR).filter(
    (name) => MEMBERS[name].needs === undefined || members.get(name)?.length !== 0,
  );

/** Returns the cell query of each table, followed by the visitor query. */
export function cubeQueries(
  parameters: QueryParameters,
  shape: CellShape,
): { readonly cells: ReadonlyMap<MemberTable, string>; readonly visitors: string } {
  const tables = tablesOf(parameters, shape);
  const cells = new Map(tables.map((name) => [name, cellQuery(parameters, shape, name)]));
  return { cells, visitors: visitorQuery(parameters, shape, tables) };
}

/**
 * Chooses the shape to query, reusing the `predicted` shape wherever it covers what the whole log needs. `names` are
 * the members to show.
 */
export function chosenShape(
  source: ShapeSource,
  exact: CubeShape,
  predicted: CellShape | undefined,
): { readonly shape: CellShape; readonly names: CellShape["members"] } {
  const isOfOneKind =
    predicted?.slotSeconds === exact.slotSeconds && predicted.ownSites.join(" ") === exact.ownSites.join(" ");
  const counted = largestMembers(source, 1);
  if (predicted === undefined || !isOfOneKind || !hasLargeSections(predicted, exact, sectionHits(counted))) {
    return { shape: exact, names: exact.members };
  }
  const found = [...exact.largest].map(([name, largest]) => {
    const all = exact.members.get(name) ?? [];
    const wanted = largest.filter((member) => all.includes(member));
    const known = new Set(predicted.members.get(name));
    const missing = wanted.findIndex((member) => !known.has(member));
    const notable = notableMembers(source.members, name, false).filter((member) => all.includes(member.name));
    const lacksLarge = missing >= 0 && missing < neededMembers(wanted.length);
    if (lacksLarge || notable.some((member) => member.isNeeded && !known.has(member.name))) {
      return { name, queried: all, shown: all };
    }
    const shown = withNotable(missing < 0 ? wanted : wanted.slice(0, missing), notable);
    return { name, queried: [...known], shown: shown.filter((member) => known.has(member)) };
  });
  return {
    shape: { ...predicted, members: new Map(found.map(({ name, queried }) => [name, queried])) },
    names: new Map(found.map(({ name, shown }) => [name, shown])),
  };
}

/** A missing directory may be this much larger than the smallest included one. */
const MAX_MISSING_SECTION = 1.5;

function hasLargeSections(predicted: CellShape, exact: CellShape, hits: ReadonlyMap<string, number>): boolean {
  const sizesOf = (sections: readonly string[]): readonly number[] =>
    sections.filter((section) => section !== "/").map((section) => hits.get(section) ?? 0);
  const missing = exact.sections.filter((section) => !predicted.sections.includes(section));
  const min = Math.min(...sizesOf(predicted.sections));
  return sizesOf(missing).every((size) => size <= MAX_MISSING_SECTION * min);
}

const isOfPaths = (name: MemberTable): boolean => name === "page" || name === "file";

const largestMembers = (
  { parameters, summary, members }: ShapeSource,
  share: number,
): ReadonlyMap<MemberTable, readonly Counted[]> =>
  new Map(
    tablesFor(parameters, false).flatMap((name) => {
      const answer = members.get(name);
      const ownSites = name === "site" ? summary.ownSites : [];
      return answer === undefined ? [] : [[name, countedOf(answer, ownSites, share)] as const];
    }),
  );

/** Returns the members with a name, largest first. */
const countedOf = ({ table }: QueryAnswer, ownSites: readonly string[], share: number): readonly Counted[] =>
  rowsOf(table).flatMap((row) => {
    const name = row.text("label");
    return name === null || name === "" || ownSites.includes(name) ? [] : [{ name, hits: row.number("hits") / share }];
  });

function spreadOf({ requests, statusClasses, visitors, bots = 0 }: ReportSummary, slots: number): Distribution {
  const botShare = bots / Math.max(1, visitors);
  const classShares = Object.values(statusClasses).map((hits) => hits / Math.max(1, requests));
  return { slots, kindShares: [1 - botShare, botShare].flatMap((of) => classShares.map((share) => share * of)) };
}

/** Counts the requests in each directory other than `/`. */
function sectionHits(counted: ReadonlyMap<MemberTable, readonly Counted[]>): ReadonlyMap<string, number> {
  const hits = new Map<string, number>();
  const paths = [...counted].flatMap(([name, members]) => (isOfPaths(name) ? members : []));
  for (const { name, hits: more } of paths) {
    const parts = name.split("/").slice(0, -1);
    for (let depth = 2; depth <= Math.min(parts.length, 1 + DEEPEST_SECTION); depth += 1) {
      const section = `${parts.slice(0, depth).join("/")}/`;
      hits.set(section, (hits.get(section) ?? 0) + more);
    }
  }
  return hits;
}

/** Returns the directories with enough requests, largest first. */
const largeSections = (hits: ReadonlyMap<string, number>, requests: number): readonly Counted[] =>
  [...hits]
    .filter(([section, count]) => count >= requests * MIN_SECTION_SHARE && section !== "//")
    .filter(([section]) => section.length <= LONGEST_SECTION)
    .sort(([, one], [, other]) => other - one)
    .slice(0, MAX_SECTIONS - 1)
    .map(([name, count]) => ({ name, hits: count }));

/** Returns the fraction of requests in each directory, starting with the requests outside all of them. */
function sharesOf(sections: readonly Counted[], requests: number): readonly number[] {
  const shares = sections.map(({ hits }) => hits / Math.max(1, requests));
  return [Math.max(0, 1 - shares.reduce((sum, share) => sum + share, 0)), ...shares];
}

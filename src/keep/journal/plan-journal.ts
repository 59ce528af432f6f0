/** Plans what a query reads of a kept journal: the segments, and from the journal itself whatever precedes or follows them. */

import { permittedGlobs } from "../../job/source-rights.js";
import { storedGlobOf } from "../../job/stored-view.js";
import type { DescribeRequest, KeptEntries } from "../../ports/source-catalog.js";
import { unitSelector } from "../../sources/journal/entry-units.js";
import { type JournalSelection, permittedUnits, selectUnits } from "../../sources/journal/journal-name.js";
import type { Keeper } from "../keeper.js";
import type { NamedStream } from "../serving/describe-kept.js";
import { type StreamFilter, selectStreams } from "../serving/select-streams.js";
import type { JournalCopier } from "./journal-copier.js";

/** After this long, a query reads the entries that have not been copied from the journal. */
const CATCH_UP_MS = 2_000;

/** Globs and rights name units. Throws an InputError if the request may not read them. */
export function journalFilter(declared: JournalSelection, request: DescribeRequest): StreamFilter {
  const { source, glob, submitter } = request;
  const stored = storedGlobOf(glob);
  const whole = stored === undefined || submitter !== undefined ? declared : { ...declared, units: [] };
  const selects = unitSelector(
    selectUnits(permittedUnits(whole, permittedGlobs(submitter?.sources, source), source), [stored ?? glob], source)
      .units,
  );
  return { request, excludes: () => false, selects: ({ units }) => units !== undefined && selects(units) };
}

export interface JournalPlan {
  readonly streams: readonly NamedStream[];
  /** The warnings of journalctl. */
  readonly warnings?: readonly string[];
  /** Undefined if the journal answers alone. */
  readonly keptEntries: KeptEntries | undefined;
}

/** Commits locally first, so that an entry has the same file and offset in every query. Throws like `Keeper.inspect`. */
export async function planJournal(keeper: Keeper<JournalCopier>, filter: StreamFilter): Promise<JournalPlan> {
  const { clock } = keeper.options;
  const { set } = await keeper.loadedArchive();
  const askedAtMs = clock.nowMs();
  if (!keeper.hasPositions) return { streams: [], keptEntries: undefined };
  return await keeper.inspect(async (copier, { commitLocally }) => {
    const isCaughtUp = copier.readUntilMs >= askedAtMs;
    if (!isCaughtUp && !copier.isStalled && clock.nowMs() - askedAtMs < CATCH_UP_MS) return undefined;
    if (
      [...copier.context.table.copies.values()].some(({ isChanged, stream }) => isChanged && filter.selects?.(stream))
    )
      await commitLocally();
    const cursor = set.state?.journal?.cursor;
    const afterMicros = set.segments.find((segment) => segment.afterMicros !== undefined)?.afterMicros;
    if (cursor === undefined || afterMicros === undefined) return { streams: [], keptEntries: undefined };
    const { streams } = selectStreams(set, filter);
    return {
      streams,
      warnings: copier.warnings,
      keptEntries: { afterMicros, lastCursor: isCaughtUp ? undefined : cursor, areSelected: streams.length > 0 },
    };
  });
}

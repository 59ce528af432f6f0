/** A snapshot of a cluster's source: each query continues the previous one, so all read the files that the first found. */

import { type Note, noMatchNote } from "../../job/note.js";
import { queryErrorOf } from "../../job/query-error-details.js";
import type { SnapshotFacts } from "../../planner/snapshot-facts.js";
import { parseSuppliedFields, SUPPLIED_FIELDS } from "../../sources/model/format-fields.js";
import { preferCanonical } from "../prefer-canonical.js";
import type { BufferedQuery, ClientOptions, Snapshot } from "../query-client.js";
import { withClockNote } from "./client-clock.js";
import { queryResultOf } from "./job-result.js";
import { type JobQuery, jobRequestOf } from "./jobs.js";
import { NodeClientError, type ResultOfJob } from "./node-client.js";
import { olderNodeError, refuseOutdatedPlanner } from "./older-node.js";
import type { RoamingClient } from "./roaming-client.js";
import { JobSeries, maySkipJobs, SmallSeries } from "./small-queries.js";

/** Nodes refuse longer titles. */
const MAX_TITLE_BYTES = 256;
const MAX_TITLE_SOURCE = 72;

function titleOf(label: string, source: string): string {
  const title = `${label} of ${source}`;
  const { read } = new TextEncoder().encodeInto(title, new Uint8Array(MAX_TITLE_BYTES - Buffer.byteLength("…")));
  const length = Math.min(read, title.length - source.length + MAX_TITLE_SOURCE);
  return length < title.length ? `${title.slice(0, length)}…` : title;
}

/** Names the whole sources that the user asked for and that have no files. The planner does that for globs. */
function emptySourceNotes(
  { inputs, hasNamedInputs, accessLogsOnly }: ClientOptions,
  sources: readonly string[],
): readonly Note[] {
  if (hasNamedInputs !== true || accessLogsOnly === true || sources.length === 0) return [];
  return inputs
    .filter((input) => {
      const [, source] = /^([^:]+):(?:\*\*)?$/.exec(input) ?? [];
      return source !== undefined && !sources.includes(source);
    })
    .map(noMatchNote);
}

/** Runs the next query of a snapshot. */
type Run = (query: JobQuery) => Promise<ResultOfJob>;

/** See `QueryClient.snapshot`. */
export async function withRemoteSnapshot<Output>(
  client: RoamingClient,
  options: ClientOptions,
  label: string,
  use: (snapshot: Snapshot) => Promise<Output>,
): Promise<Output> {
  const title = titleOf(label, options.inputs.join(" "));
  const { needsNoKeys = false, seekMs: sinceMs, mayRepeatUse = false } = options;
  const listing = {
    sql: `SELECT ${needsNoKeys ? "1" : "*"} FROM logs LIMIT 1`,
    title,
    ...(sinceMs !== undefined && { seek: { sinceMs } }),
  };
  const small = maySkipJobs(options)
    ? new SmallSeries(client, options, await jobRequestOf(client, options, listing))
    : undefined;
  const useSmall = (series: SmallSeries, facts: SnapshotFacts): Promise<Output> =>
    use(snapshotOf(client, options, facts, (query) => series.run({ ...query, title })));
  let opened = await small?.open(mayRepeatUse);
  if (small !== undefined && opened?.isGuess === true) {
    const attempt = useSmall(small, opened.facts);
    const hasFailedOnNode = await attempt.then(
      () => false,
      (error: unknown) => error instanceof NodeClientError,
    );
    if (!small.isGuessWrong && (hasFailedOnNode || small.opened?.isGuess === false)) return await attempt;
    opened = await small.open(false);
  }
  if (small !== undefined && opened !== undefined) return await useSmall(small, opened.facts);
  return await use(await snapshotOfJobs(client, options, title));
}

/** The first job finds the fields. It works with nodes of every release. */
async function snapshotOfJobs(client: RoamingClient, options: ClientOptions, title: string): Promise<Snapshot> {
  const series = new JobSeries(client, options);
  const run: Run = async (request) => {
    const job = await series.run({ ...request, title });
    if ((job.table.also?.length ?? 0) === (request.also?.length ?? 0)) return job;
    throw await olderNodeError(client, "combine queries in one job");
  };
  const firstRow = (showsAll: boolean, sinceMs?: number): Promise<ResultOfJob> =>
    run({
      sql: `SELECT "${SUPPLIED_FIELDS}"${showsAll ? ", *" : ""} FROM logs LIMIT 1`,
      ...(sinceMs !== undefined && { seek: { sinceMs } }),
    }).catch(async (error: unknown) => {
      throw queryErrorOf(error)?.column === SUPPLIED_FIELDS ? await olderNodeError(client, "run this command") : error;
    });
  const { needsNoKeys = false, seekMs } = options;
  const startedMs = performance.now();
  const first = await firstRow(!needsNoKeys, seekMs);
  const { bytesTotal: bytes, holdersTotal: holders, sources } = first.status;
  let { table } = first;
  // The time range may leave no row. This aggregate has one, and reads nothing.
  if (table.rows.length === 0 && bytes > 0)
    ({ table } = await run({ sql: `SELECT "${SUPPLIED_FIELDS}", count(*) FROM records() WHERE _offset < 0` }));
  else if (table.rows.length === 0 && needsNoKeys) ({ table } = await firstRow(true));
  const members = await client.membersSince(startedMs);
  await refuseOutdatedPlanner(client, members);
  const [[listed] = []] = table.rows;
  // Without any row, only the columns of the result are known.
  const supplied: readonly string[] =
    typeof listed === "string" ? JSON.parse(listed) : table.columns.slice(1).map(({ name }) => name);
  const { fields, traits } = parseSuppliedFields(supplied);
  return snapshotOf(client, options, { fields: [...fields], traits, bytes, holders, sources }, async (request) => {
    const job = await run(request);
    // The client may have moved to another node.
    await refuseOutdatedPlanner(client, members);
    return job;
  });
}

function snapshotOf(
  client: RoamingClient,
  options: ClientOptions,
  { fields, traits, bytes, files, holders, sources }: SnapshotFacts,
  run: Run,
): Snapshot {
  const empty = emptySourceNotes(options, sources);
  const query: BufferedQuery = async (request) => {
    const result = await queryResultOf(withClockNote(await run(request), client.clockSkewMs), options.inputs);
    return { ...result, notes: [...empty, ...result.notes] };
  };
  return preferCanonical({
    names: options.inputs,
    paths: [],
    equivalent: options,
    fields: new Set([...fields, "_node"]),
    traits: { ...traits, hasNodes: true },
    bytes,
    holders,
    files,
    query,
    stream: async (request, consume) => await consume(await query(request)),
    peek: query,
    nameOfFile: (path) => path,
    sample: () => undefined,
  });
}

/** A snapshot of a cluster's source: each job continues the previous one, so all read the files that the first found. */

import { type Note, noMatchNote } from "../../job/note.js";
import { queryErrorOf } from "../../job/query-error-details.js";
import type { JobRequest } from "../../job/request.js";
import type { JobStatus } from "../../job/status.js";
import { parseSuppliedFields, SUPPLIED_FIELDS } from "../../sources/model/format-fields.js";
import { preferCanonical } from "../prefer-canonical.js";
import type { BufferedQuery, ClientOptions, Snapshot } from "../query-client.js";
import { queryResultOf } from "./job-result.js";
import { type JobQuery, runJob } from "./jobs.js";
import type { ResultOfJob } from "./node-client.js";
import { olderNodeError, refuseOutdatedPlanner } from "./older-node.js";
import type { RoamingClient } from "./roaming-client.js";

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
  { sources }: JobStatus,
): readonly Note[] {
  if (hasNamedInputs !== true || accessLogsOnly === true || sources.length === 0) return [];
  return inputs
    .filter((input) => {
      const [, source] = /^([^:]+):(?:\*\*)?$/.exec(input) ?? [];
      return source !== undefined && !sources.includes(source);
    })
    .map(noMatchNote);
}

export async function remoteSnapshot(client: RoamingClient, options: ClientOptions, label: string): Promise<Snapshot> {
  const title = titleOf(label, options.inputs.join(" "));
  let previous: Pick<JobRequest, "continues" | "series"> = {};
  const run = async (request: JobQuery): Promise<ResultOfJob> => {
    const job = await runJob(client, options, { ...request, title, ...previous });
    previous = { continues: job.status.id, series: previous.series ?? job.status.id };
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
  const { status } = first;
  let { table } = first;
  // The time range may leave no row. This aggregate has one, and reads nothing.
  if (table.rows.length === 0 && status.bytesTotal > 0)
    ({ table } = await run({ sql: `SELECT "${SUPPLIED_FIELDS}", count(*) FROM records() WHERE _offset < 0` }));
  else if (table.rows.length === 0 && needsNoKeys) ({ table } = await firstRow(true));
  const members = await client.membersSince(startedMs);
  await refuseOutdatedPlanner(client, members);
  const empty = emptySourceNotes(options, status);
  const query: BufferedQuery = async (request) => {
    const result = await queryResultOf(await run(request), options.inputs);
    // The client may have moved to another node.
    await refuseOutdatedPlanner(client, members);
    return { ...result, notes: [...empty, ...result.notes] };
  };
  const [[listed] = []] = table.rows;
  // Without any row, only the columns of the result are known.
  const supplied: readonly string[] =
    typeof listed === "string" ? JSON.parse(listed) : table.columns.slice(1).map(({ name }) => name);
  const { fields, traits } = parseSuppliedFields([...supplied, "_node"]);
  return preferCanonical({
    names: options.inputs,
    paths: [],
    equivalent: options,
    fields,
    traits: { ...traits, hasNodes: true },
    bytes: status.bytesTotal,
    holders: status.holdersTotal,
    query,
    stream: async (request, consume) => await consume(await query(request)),
    peek: query,
    nameOfFile: (path) => path,
    sample: () => undefined,
  });
}

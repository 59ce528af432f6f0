/** A snapshot of a cluster's source: each query continues the previous one, so all read the files that the first found. */

import { type Note, noMatchNote } from "../../job/note.js";
import type { SnapshotFacts } from "../../planner/snapshot-facts.js";
import { preferCanonical } from "../prefer-canonical.js";
import type { BufferedQuery, ClientOptions, Snapshot } from "../query-client.js";
import { withClockNote } from "./client-clock.js";
import { queryResultOf } from "./job-result.js";
import { type JobQuery, jobRequestOf } from "./jobs.js";
import { NodeClientError, type ResultOfJob } from "./node-client.js";
import type { RoamingClient } from "./roaming-client.js";
import { SnapshotCalls } from "./small-queries.js";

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
  const { needsNoKeys = false, usualSeek: seek } = options;
  const listing = {
    sql: `SELECT ${needsNoKeys ? "1" : "*"} FROM logs LIMIT 1`,
    title,
    ...(seek !== undefined && { seek }),
  };
  const calls = new SnapshotCalls(client, options, await jobRequestOf(client, options, listing));
  for (;;) {
    const attempt = use(snapshotOf(client, options, await calls.open(), (query) => calls.run({ ...query, title })));
    const hasFailedOnNode = await attempt.then(
      () => false,
      (error: unknown) => error instanceof NodeClientError,
    );
    // If the files could not be listed, a second attempt would fail in the same way.
    if ((hasFailedOnNode && calls.machine.state === "guessed") || !calls.machine.dropGuess()) return await attempt;
  }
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

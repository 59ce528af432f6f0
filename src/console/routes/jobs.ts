/** The routes for a cluster's jobs. A console sees only the jobs that read nothing but its own inputs. */

import { noteLines } from "../../client/note-lines.js";
import { withNode } from "../../client/remote/connect.js";
import type { RoamingClient } from "../../client/remote/roaming-client.js";
import { lookupsOfQuery, sourcesOfQuery } from "../../engine/front/sql.js";
import { layersOf, masksOf } from "../../job/masks.js";
import type { NoteLines } from "../../job/note.js";
import { type JobStatus, withoutContinued } from "../../job/status.js";
import { HttpError } from "../../service/failure.js";
import { type ShownTable, shownTable } from "../../service/operations/tables.js";
import { required, text } from "../../service/parameters.js";
import { type Emit, eventRoute, jsonRoute } from "../../service/route.js";
import { confinementOf, isMaskedEnough, nodeOf, type Scope } from "../../service/scope.js";
import { permitsSource } from "../../sources/model/confinement.js";

const JOB = { id: required(text("The ID of the job.")) };

function isVisible(scope: Scope, { sources, sql, format }: JobStatus): boolean {
  if (!isMaskedEnough(scope, layersOf(masksOf(format)).join())) return false;
  if (scope.inputs.length === 0) return true;
  try {
    // `FROM logs` counts as reading all of each source.
    const read = sourcesOfQuery(sql).flatMap((from) => from ?? sources.map((name) => `${name}:`));
    return [...read, ...lookupsOfQuery(sql)].every((input) => permitsSource(confinementOf(scope), input));
  } catch {
    // The SQL is for a newer version.
    return false;
  }
}

async function checkVisible(scope: Scope, client: RoamingClient, id: string): Promise<void> {
  if (isVisible(scope, await client.status(id))) return;
  throw new HttpError({ status: 403, code: "forbidden", message: `job ${id} may read other inputs than this console` });
}

export const jobsRoute = jsonRoute({
  name: "jobs",
  summary: "List the running and recent jobs, as logmr jobs does.",
  body: {},
  isQuick: true,
  run: async (_body, scope): Promise<readonly JobStatus[]> =>
    withoutContinued(await withNode(nodeOf(scope), (client) => client.jobs())).filter((job) => isVisible(scope, job)),
});

export interface JobResultEvent extends ShownTable {
  readonly type: "result";
  readonly status: JobStatus;
  readonly noteLines: NoteLines;
}

export const jobResultRoute = eventRoute({
  name: "jobs/result",
  summary: "Return one result event with the first 1,000 rows of a job. For a running job, they are a preview.",
  body: JOB,
  run: ({ id }, { scope }, emit: Emit<JobResultEvent>) =>
    withNode(nodeOf(scope), async (client) => {
      await checkVisible(scope, client, id);
      const { table, status } = await client.result(id, true);
      await emit({ type: "result", ...shownTable(table), status, noteLines: noteLines(status.typedNotes) });
    }),
});

export const cancelRoute = jsonRoute({
  name: "jobs/cancel",
  summary: "Cancel a job and return its status.",
  body: JOB,
  isQuick: true,
  run: ({ id }, scope) =>
    withNode(nodeOf(scope), async (client) => {
      await checkVisible(scope, client, id);
      return await client.cancel(id);
    }),
});

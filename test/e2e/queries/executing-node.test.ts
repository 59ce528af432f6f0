/**
 * A node that works on a job submitted elsewhere rechecks what the submitter may read. These tests call a real node as
 * a peer would, for work that is already in its cache.
 */

import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type JobId, nodeId } from "../../../src/base/ids.js";
import { type JobRecord, runningRecord } from "../../../src/cluster/job/job-record.js";
import { decodeRecord, encodeRecord } from "../../../src/cluster/job/record-codec.js";
import type { Member } from "../../../src/cluster/member.js";
import { type Manifest, manifestDigest } from "../../../src/job/manifest.js";
import { jobIdOf } from "../../../src/job/request.js";
import type { Submitter } from "../../../src/job/submitter.js";
import { GrpcExchange } from "../../../src/node/adapters/grpc/peers/exchange.js";
import { readClusterFile } from "../../../src/node/security/trust.js";
import { memberAt } from "../../support/exchange-pair.js";
import { type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";
import { removeTrusts, trustOf } from "../../support/secured-node.js";

const LINE = '10.0.0.1 - - [10/Oct/2024:13:00:00 +0000] "GET / HTTP/1.1" 200 7 "-" "-"\n';
const SOURCES = ["web", "app"] as const;

const processes = new Processes();
const dataDir = join(processes.directory, "node");
const manifests = new Map<string, Manifest>();
let node: NodeProcess;
let exchange: GrpcExchange;
let member: Member;

beforeAll(async () => {
  const offered = SOURCES.flatMap((source) => {
    const logs = join(processes.directory, source);
    mkdirSync(logs);
    writeFileSync(join(logs, "access.log"), LINE.repeat(3));
    return ["--logs", `${source}=${logs}`];
  });
  node = await processes.node(["--new-cluster", "--data-dir", dataDir, "--threads", "1", ...offered]);
  exchange = new GrpcExchange(await trustOf(readClusterFile(join(dataDir, "trust/cluster.json")), "asked"));
  member = { ...memberAt(node.grpc), id: nodeId(node.id) };
  for (const source of SOURCES) {
    const sql = `SELECT count(*) AS n FROM '${source}:*.log'`;
    const result = await runClient(["submit", sql, "--id", source, "--wait", "--data-dir", dataDir]);
    expect(result).toMatchObject({ code: 0, stdout: '{"n":3}\n' });
    manifests.set(source, (await recordOf(jobIdOf(source))).manifest);
  }
});
afterAll(async () => {
  exchange.close();
  removeTrusts();
  await processes.close();
});

/** The node's member record. */
async function recordOf(jobId: JobId): Promise<JobRecord> {
  const bytes = await new Promise((resolve) => exchange.fetchRecord(member, jobId, resolve));
  const record = bytes instanceof Uint8Array ? decodeRecord(bytes) : undefined;
  return record ?? expect.fail("the node does not know the job");
}

const describedTo = (submitter: Submitter | undefined, source: string): Promise<unknown> =>
  new Promise((resolve) => {
    const question = { source, glob: "*.log", detail: "names" as const, ...(submitter && { submitter }) };
    exchange.describe(member, question, (listing) =>
      resolve(typeof listing === "string" ? listing : listing.files.length),
    );
  });

/** Sends the node a job with this submitter, as the accepting node would. */
async function handOver(submitter: Submitter | undefined, source: string): Promise<Manifest> {
  const known = manifests.get(source) ?? expect.fail("there is no such source");
  const clientKey = `${source} for ${JSON.stringify(submitter)}`;
  const manifest: Manifest = {
    ...{ ...known, clientKey, jobId: jobIdOf(clientKey, submitter?.name) },
    request: { ...known.request, ...(submitter && { submitter }) },
  };
  const copied = await new Promise((resolve) =>
    exchange.replicate(member, encodeRecord(runningRecord(manifest)), resolve),
  );
  expect(copied).toBe(true);
  return manifest;
}

const pulledOf = (manifest: Manifest): Promise<unknown> =>
  new Promise((resolve) => {
    const request = { kind: "map" as const, vertex: "r0.0.0", manifestDigest: manifestDigest(manifest) };
    exchange.pull(
      member,
      { jobId: manifest.jobId, ...request },
      {
        onProgress: () => undefined,
        onPartial: (_partial, { isFound }) => resolve(isFound ? "a finished partial" : "a new partial"),
        onFailure: (failure, detail) => resolve(`${failure}: ${detail}`),
      },
    );
  });

/** The job's outcome. The node is alone, so it computes the result itself. */
const endOf = ({ jobId }: Manifest): Promise<unknown> =>
  eventually(async () => {
    const { state, failure } = await recordOf(jobId);
    return state === "RUNNING" ? { seen: state } : { found: failure?.message ?? state, seen: state };
  });

const all = { name: "ada", sources: "all" } as const;
const of = (...sources: readonly string[]): Submitter => ({ name: "ada", sources });

describe.each<[string, Submitter | undefined, readonly string[]]>([
  ["the node's own user", undefined, SOURCES],
  ["an admin", all, SOURCES],
  ["a submitter with access to both sources", of(...SOURCES), SOURCES],
  ["a submitter with access to web", of("web"), ["web"]],
  ["a submitter with access to app", of("app"), ["app"]],
  ["a submitter with access to another source", of("db"), []],
])("For %s", (_who, submitter, allowed) => {
  test.each(SOURCES)(
    "files, cached work and results of %s are served only if the submitter may read them",
    async (source) => {
      const isAllowed = allowed.includes(source);
      expect(await describedTo(submitter, source)).toBe(isAllowed ? 1 : "malformed");
      const may = Array.isArray(submitter?.sources) ? submitter.sources.join(", ") : "";
      const refused = `ada may not read ${source} (allowed: ${may})`;
      const job = await handOver(submitter, source);
      expect(await pulledOf(job)).toBe(isAllowed ? "a finished partial" : `declined: ${refused}`);
      expect(await endOf(job)).toBe(isAllowed ? "COMPLETED" : refused);
    },
  );
});

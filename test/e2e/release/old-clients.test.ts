/** Replays the gRPC calls of each earlier release's client. Its console and its library make the same calls. */

import { once } from "node:events";
import { mkdirSync, utimesSync, writeFileSync } from "node:fs";
import { type ClientHttp2Session, connect } from "node:http2";
import { join } from "node:path";
import { expect, test } from "vitest";
import { GetResultResponse, QueryRequest, QueryResponse } from "../../../src/generated/logmr/v1/jobs.js";
import { Processes } from "../../support/node-process.js";
import { fixtureOf, OLD_RELEASES, type RecordedCall } from "../../support/old-releases.js";

async function replay(session: ClientHttp2Session, { path, request }: RecordedCall): Promise<RecordedCall> {
  const headers = { ":method": "POST", ":path": path, "content-type": "application/grpc", te: "trailers" };
  const stream = session.request(headers).setEncoding("latin1");
  const call = { path, request, response: "", status: "" };
  for (const event of ["response", "trailers"])
    stream.on(event, (received) => Object.assign(call, { status: received["grpc-status"] }));
  stream.on("data", (bytes) => Object.assign(call, { response: call.response + bytes }));
  await once(stream.end(request, "latin1"), "close");
  return call;
}

/** Splits the body of a call into its length-prefixed messages. */
function messagesOf(body: string): readonly Buffer[] {
  const messages: Buffer[] = [];
  for (let bytes = Buffer.from(body, "latin1"); bytes.length > 0; ) {
    const end = 5 + bytes.readUInt32BE(1);
    messages.push(bytes.subarray(5, end));
    bytes = bytes.subarray(end);
  }
  return messages;
}

const queryPartsOf = ({ path, response }: RecordedCall) =>
  path.endsWith("/Query") ? messagesOf(response).map((message) => QueryResponse.decode(message).part) : [];

/** Returns the rows in the response of `GetResult` or `Query`. */
function pagesOf(call: RecordedCall): readonly unknown[] {
  const results = call.path.endsWith("/GetResult")
    ? messagesOf(call.response).map((message) => GetResultResponse.decode(message))
    : queryPartsOf(call).flatMap((part) => (part?.$case === "result" ? part.value : []));
  return results.flatMap(({ part }) => (part?.$case === "page" ? part.value : []));
}

/** A client returns the latest state of its snapshot, which is opaque and names the node. */
function withState(call: RecordedCall, state: Uint8Array | undefined): RecordedCall {
  if (state === undefined || !call.path.endsWith("/Query")) return call;
  const { snapshot, ...query } = QueryRequest.decode(messagesOf(call.request)[0]);
  if (!snapshot?.state.length) return call;
  const message = QueryRequest.encode({ ...query, snapshot: { ...snapshot, state } }).finish();
  const header = Buffer.alloc(5);
  header.writeUInt32BE(message.length, 1);
  return { ...call, request: Buffer.concat([header, message]).toString("latin1") };
}

/** Later releases have more hidden fields, which the first job of a command lists. */
const listsFields = ({ response }: RecordedCall): boolean => /supplied fields|embedded names/.test(response);

test.concurrent.for(OLD_RELEASES)("The client of version %s gets the same answers", async (release, context) => {
  const processes = new Processes();
  const { logs, commands } = fixtureOf(release, "requests");
  const directory = join(processes.directory, "logs");
  mkdirSync(directory);
  for (const [name, text] of Object.entries(logs)) {
    writeFileSync(join(directory, name), text);
    utimesSync(join(directory, name), new Date("2026-03-03"), new Date("2026-03-03"));
  }
  context.onTestFinished(() => processes.close());
  const node = await processes.nodeWith([
    ...["--listen", "127.0.0.1:0", "--grpc", "127.0.0.1:0", "--http", "127.0.0.1:0", "--name", "alone"],
    ...["--threads", "1", "--data-dir", join(processes.directory, "data"), "--logs", `web=${directory}`],
  ]);
  const session = connect(`http://${node.grpc}`);
  context.onTestFinished(() => session.destroy());
  let results = 0;
  for (const { command, calls } of commands) {
    let state: Uint8Array | undefined;
    for (const recorded of calls) {
      const replayed = await replay(session, withState(recorded, state));
      for (const part of queryPartsOf(replayed)) if (part?.$case === "state") state = part.value;
      context.expect.soft(replayed.status, `${command}: ${recorded.path}`).toBe(recorded.status ?? "0");
      if (listsFields(recorded)) continue;
      context.expect.soft(pagesOf(replayed), command).toEqual(pagesOf(recorded));
      results += pagesOf(recorded).length;
    }
  }
  expect(results).toBeGreaterThan(3);
});

/** Replays the gRPC calls of each earlier release's client. Its console and its library make the same calls. */

import { once } from "node:events";
import { mkdirSync, utimesSync, writeFileSync } from "node:fs";
import { type ClientHttp2Session, connect } from "node:http2";
import { join } from "node:path";
import { expect, test } from "vitest";
import { GetResultResponse } from "../../../src/generated/logmr/v1/jobs.js";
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

/** Returns the rows in the response of `GetResult`. */
function pagesOf({ response }: RecordedCall): readonly unknown[] {
  const pages: unknown[] = [];
  for (let bytes = Buffer.from(response, "latin1"); bytes.length > 0; ) {
    const end = 5 + bytes.readUInt32BE(1);
    const { part } = GetResultResponse.decode(bytes.subarray(5, end));
    if (part?.$case === "page") pages.push(part.value);
    bytes = bytes.subarray(end);
  }
  return pages;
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
    for (const recorded of calls) {
      const replayed = await replay(session, recorded);
      context.expect.soft(replayed.status, `${command}: ${recorded.path}`).toBe(recorded.status ?? "0");
      if (!recorded.path.endsWith("/GetResult") || listsFields(recorded)) continue;
      context.expect.soft(pagesOf(replayed), command).toEqual(pagesOf(recorded));
      results += pagesOf(recorded).length;
    }
  }
  expect(results).toBeGreaterThan(3);
});

/** Ingests a log into VictoriaLogs, and queries it. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { createReadStream } from "node:fs";
import { request } from "node:http";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import type { Workspace } from "../../demo/lib/workspace.js";
import { BenchError } from "../local/measure.js";
import { measureCounts } from "./count-queries.js";
import { type Cost, directoryBytes, ServerProcess, until } from "./server-process.js";

export interface PeerCosts {
  readonly ingestion: Cost;
  readonly diskBytes: number;
  readonly wholeId: Cost;
  readonly halfId: Cost;
  /** See `measureCounts`. */
  readonly counts: readonly (readonly number[])[];
}

/** `log` is the `service` log, and has `lines` lines. `id` is one of its trace IDs. */
export async function measureVictoriaLogs(
  workspace: Workspace,
  program: string,
  log: string,
  lines: number,
  id: string,
): Promise<PeerCosts> {
  const [address, data] = [`127.0.0.1:${await freePort()}`, join(workspace.directory, "victoria-logs")];
  // The generated log has fixed dates, which may be on either side of today.
  const flags = [
    `-httpListenAddr=${address}`,
    `-storageDataPath=${data}`,
    "-retentionPeriod=50y",
    "-futureRetention=50y",
    "-loggerLevel=ERROR",
  ];
  const child = spawn(program, flags, { stdio: ["ignore", "ignore", "inherit"] });
  await once(child, "spawn").catch(() => Promise.reject(new BenchError(`cannot run ${program}`)));
  const server = new ServerProcess(workspace, child);
  const call = async (path: string): Promise<string> => {
    const response = await fetch(`http://${address}${path}`);
    if (!response.ok)
      throw new BenchError(`VictoriaLogs answered ${path} with ${response.status}: ${await response.text()}`);
    return await response.text();
  };
  const query = (text: string): Promise<string> => call(`/select/logsql/query?query=${encodeURIComponent(text)}`);
  await until("VictoriaLogs to start", 60, () =>
    call("/health").then(
      () => true,
      () => false,
    ),
  );
  const ingestion = await server.measure(async () => {
    const post = request(`http://${address}/insert/jsonline?_stream_fields=service&_time_field=time&_msg_field=msg`, {
      method: "POST",
    });
    const [[response]] = await Promise.all([once(post, "response"), pipeline(createReadStream(log), post)]);
    response.resume();
    await call("/internal/force_flush");
  });
  await until("VictoriaLogs to have every line", 60, async () =>
    (await query("* | count() as n")).includes(`"${lines}"`),
  );
  const find = (text: string) => async (): Promise<void> => {
    if (!(await query(text)).includes(id)) throw new BenchError(`VictoriaLogs did not find ${text}`);
  };
  const wholeId = await server.measure(find(`trace_id:${id}`));
  const halfId = await server.measure(find(`trace_id:~"${id.slice(8)}"`));
  await server.untilIdle();
  const counts = await measureCounts(server, ({ logsql }, since) => query(`_time:>=${since} | ${logsql}`));
  // It writes its last parts when it stops.
  await server.stop();
  return { ingestion, diskBytes: directoryBytes(data), wholeId, halfId, counts };
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  server.close();
  return port;
}

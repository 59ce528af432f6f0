/** Starts a node with a finished job, and a console for it. */

import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { ConnectionOptions } from "node:tls";
import { nodeId } from "../../../../src/base/ids.js";
import { decodeRecord } from "../../../../src/cluster/job/record-codec.js";
import type { Credential } from "../../../../src/credentials/certificates.js";
import { secureContextOf, serverCheck } from "../../../../src/credentials/secure-context.js";
import { jobIdOf } from "../../../../src/job/request.js";
import { GrpcExchange } from "../../../../src/node/adapters/grpc/peers/exchange.js";
import { readClusterFile } from "../../../../src/node/security/trust.js";
import { adminSocket } from "../../../../src/transport/local/admin-socket.js";
import { type RunningConsole, startConsole } from "../../../support/console-process.js";
import { memberAt } from "../../../support/exchange-pair.js";
import { type NodeProcess, type Processes, runClient } from "../../../support/node-process.js";
import { credentialOf, removeTrusts, trustOf } from "../../../support/secured-node.js";

export const MODES = ["tls", "plaintext"] as const;
export type Mode = (typeof MODES)[number];

/** Enough for a result of several messages, which a stalled client leaves half sent. */
const LINES = 5_000;
const VALID_MS = 30 * 24 * 3_600_000;

export interface Target {
  readonly node: NodeProcess;
  readonly console: RunningConsole;
  readonly pids: { readonly node: number; readonly console: number };
  readonly adminSocket: string;
  /** The TLS options of each kind of caller. Undefined for a node without credentials. */
  readonly tls: Readonly<Record<"admin" | "reader" | "node" | "stranger", ConnectionOptions>> | undefined;
  /** A finished job that returns every line. */
  readonly job: { readonly id: string; readonly manifestDigest: string; readonly record: Uint8Array };
  /** Gives the tails something to send. */
  appendLine(): void;
  /** Returns what is wrong with the result of a new query, if anything. */
  queryProblem(): Promise<string | undefined>;
}

const lineOf = (number: number): string =>
  `10.0.0.1 - - [02/Mar/2026:10:00:00 +0000] "GET /${number} HTTP/1.1" 200 7 "-" "${"agent ".repeat(20)}"\n`;

export async function startTarget(processes: Processes, mode: Mode): Promise<Target> {
  const path = (name: string): string => join(processes.directory, mode, name);
  const dataDir = path("data");
  mkdirSync(path("logs"), { recursive: true });
  writeFileSync(path("logs/access.log"), Array.from({ length: LINES }, (_, number) => lineOf(number)).join(""));
  writeFileSync(path("logs/live.log"), lineOf(0));
  const flags = ["--data-dir", dataDir, "--logs", `web=${path("logs")}`, "--threads", "1", "--log-format", "json"];
  const node = await processes.node([...flags, ...(mode === "tls" ? ["--new-cluster"] : [])], "127.0.0.1");
  const variables = { LOGMR_DATA_DIR: dataDir, XDG_CONFIG_HOME: path("config") };

  const file = mode === "tls" ? readClusterFile(join(dataDir, "trust/cluster.json")) : undefined;
  const peer = file && (await trustOf(file, "peer"));
  const submitted = await runClient(
    ["submit", "SELECT _raw FROM 'web:access.log'", "--id", "all", "--wait"],
    variables,
  );
  const exchange = new GrpcExchange(peer);
  const member = { ...memberAt(node.grpc), id: nodeId(node.id) };
  const record = await new Promise((resolve) => exchange.fetchRecord(member, jobIdOf("all"), resolve));
  exchange.close();
  removeTrusts();
  if (!(record instanceof Uint8Array)) throw new Error(`the first job failed: ${submitted.stderr}`);

  if (peer !== undefined) {
    writeFileSync(path("cert.pem"), peer.credential.certificate);
    writeFileSync(path("key.pem"), peer.credential.key);
  }
  const consoleFlags = peer === undefined ? [] : ["--tls-cert", path("cert.pem"), "--tls-key", path("key.pem")];
  const console = await startConsole(processes, consoleFlags, variables);
  return {
    ...{ node, console, pids: { node: node.process.pid ?? 0, console: console.pid } },
    adminSocket: adminSocket(dataDir) ?? "",
    tls: file &&
      peer && {
        admin: optionsOf(await credentialOf(file, { name: "admin", roles: ["admin"], sources: "all" }, VALID_MS)),
        reader: optionsOf(await credentialOf(file, { name: "reader", roles: ["read"] }, VALID_MS)),
        node: optionsOf(peer.credential),
        stranger: { ca: file.issuer, ...serverCheck(peer.credential) },
      },
    job: { id: jobIdOf("all"), manifestDigest: decodeRecord(record)?.manifestDigest ?? "", record },
    appendLine: () => appendFileSync(path("logs/live.log"), lineOf(0)),
    async queryProblem() {
      const { stdout, stderr } = await runClient(["query", "SELECT count(*) AS n FROM 'web:access.log'"], variables);
      return stdout === `{"n":${LINES}}\n` ? undefined : `the final query printed: ${stdout}${stderr}`;
    },
  };
}

const optionsOf = (credential: Credential): ConnectionOptions => ({
  ...secureContextOf(credential),
  ...serverCheck(credential),
});

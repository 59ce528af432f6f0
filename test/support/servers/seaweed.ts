/** A real S3 server on loopback: SeaweedFS, whose program is `weed`. It checks signatures. */

import { spawn, spawnSync } from "node:child_process";
import { createReadStream, mkdirSync, statSync, writeFileSync } from "node:fs";
import { request } from "node:http";
import { join } from "node:path";
import aws4 from "aws4";
import { addressOf } from "../../../src/sources/objects/s3-get.js";
import { s3SettingsOf } from "../../../src/sources/objects/s3-settings.js";
import { freePort, type Processes } from "../node-process.js";
import { eventually } from "../polling.js";
import { awsEnvironment } from "./object-server.js";

export const hasSeaweed = (): boolean => spawnSync("weed", ["version"]).status === 0;

export const KEYS = { accessKeyId: "logmr", secretAccessKey: "test/secret+key" };
export const BUCKET = "logs";

export interface Seaweed {
  readonly port: number;
  readonly pid: number | undefined;
  /** Stores bytes, or the content of a file. */
  put(key: string, content: Uint8Array | { readonly file: string }): Promise<void>;
}

/** Returns the variables with which logmr reads from the server, or from a proxy on `port`. */
export const seaweedEnvironment = (port: number, host = "127.0.0.1"): NodeJS.ProcessEnv => ({
  ...awsEnvironment(`http://${host}:${port}`),
  AWS_ACCESS_KEY_ID: KEYS.accessKeyId,
  AWS_SECRET_ACCESS_KEY: KEYS.secretAccessKey,
});

/** Sets those variables for this process and its children. */
export function useEndpoint(port: number, host?: string): void {
  for (const [name, value] of Object.entries(seaweedEnvironment(port, host))) {
    if (value === undefined) delete process.env[name];
    else process.env[name] = value;
  }
}

/** Resolves when {@link BUCKET} accepts objects. Closing `processes` stops the server. */
export async function startSeaweed(processes: Processes): Promise<Seaweed> {
  const directory = join(processes.directory, "weed");
  mkdirSync(directory);
  const credentials = [{ accessKey: KEYS.accessKeyId, secretKey: KEYS.secretAccessKey }];
  const identities = [{ name: "logmr", credentials, actions: ["Admin", "Read", "List", "Write"] }];
  writeFileSync(join(directory, "s3.json"), JSON.stringify({ identities }));
  const names = ["s3", "master", "volume", "filer"].flatMap((server) => [`${server}.port`, `${server}.port.grpc`]);
  const ports = new Set<number>();
  while (ports.size < names.length) ports.add(await freePort());
  const flags = [
    ...[
      "server",
      "-ip=127.0.0.1",
      "-dir=.",
      "-master.telemetry=false",
      "-master.volumeSizeLimitMB=1024",
      "-volume.max=20",
    ],
    ...["-s3", "-s3.config=s3.json", "-s3.port.iceberg=0", "-s3.localSocket=s3.sock", "-filer.localSocket=filer.sock"],
    ...[...ports].map((port, index) => `-${names[index]}=${port}`),
  ];
  const server = spawn("weed", flags, { cwd: directory, stdio: "ignore" });
  processes.adopt(server);
  const [port = 0] = ports;
  const tryUpload = (...given: Parameters<Seaweed["put"]>): Promise<{ found?: boolean; seen: string }> =>
    upload(port, ...given).then(
      () => ({ found: true, seen: "" }),
      (error: Error) => ({ seen: error.message }),
    );
  await eventually(async () => {
    // Creating the bucket fails if an earlier round has created it.
    await tryUpload("", Buffer.alloc(0));
    return await tryUpload(".ready", Buffer.alloc(4096));
  });
  // Soon after it starts, SeaweedFS fails some uploads with status 500.
  const put: Seaweed["put"] = async (key, content) => void (await eventually(() => tryUpload(key, content)));
  return { port, pid: server.pid, put };
}

function upload(port: number, key: string, content: Parameters<Seaweed["put"]>[1]): Promise<void> {
  const { origin, path } = addressOf({ bucket: BUCKET, key }, s3SettingsOf(seaweedEnvironment(port)));
  const size = "file" in content ? statSync(content.file).size : content.length;
  const headers = { "Content-Length": size, "X-Amz-Content-Sha256": "UNSIGNED-PAYLOAD" };
  const signed = aws4.sign({ service: "s3", method: "PUT", host: origin.host, path, headers }, KEYS);
  return new Promise((resolve, reject) => {
    const sent = request({ ...signed, hostname: origin.hostname, port }, (response) => {
      const { statusCode } = response.resume();
      if (statusCode === 200) resolve();
      else reject(new Error(`PUT ${path} failed with ${statusCode}`));
    }).on("error", reject);
    if ("file" in content) createReadStream(content.file).pipe(sent);
    else sent.end(content);
  });
}

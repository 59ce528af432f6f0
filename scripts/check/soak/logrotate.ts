/** Rotates logs with the real logrotate. */

import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";

const DIRECTIVES = { create: "create", compress: "create\n compress\n delaycompress", copytruncate: "copytruncate" };

export interface RotatedLog {
  readonly path: string;
  readonly method: keyof typeof DIRECTIVES;
}

/** Returns one log per method, named as a `TimedWriter` names them. */
export const rotatedLogsIn = (directory: string): RotatedLog[] =>
  (["create", "compress", "copytruncate"] as const).map((method) => ({
    path: join(directory, `${method}.log`),
    method,
  }));

/** Writes a configuration to `directory`. Returns a function that rotates each log, and leaves `count` rotated files of it. */
export function configureLogrotate(
  directory: string,
  logs: readonly RotatedLog[],
  count: number,
): () => Promise<unknown> {
  const config = join(directory, "logrotate.conf");
  const rules = logs.map(({ path, method }) => `"${path}" {\n rotate ${count}\n ${DIRECTIVES[method]}\n}\n`);
  writeFileSync(config, rules.join(""), { mode: 0o644 });
  return () => promisify(execFile)("logrotate", ["--force", "--state", `${config}.state`, config]);
}

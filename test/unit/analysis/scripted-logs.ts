/** Writes logs second by second, and analyzes them. */

import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { onTestFinished } from "vitest";
import type { WhyResult } from "../../../src/analysis/series/why-model.js";
import { type WhyLogsRequest, whyLogs } from "../../../src/client/why-logs.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

export type Line = readonly [file: string, text: string];
export type Logs = { readonly inputs: readonly string[]; readonly threads: number };

export const timeOf = (second: number): string => new Date(Date.UTC(2026, 2, 2, 10) + second * 1000).toISOString();

export const json = (service: string, second: number, level: string, msg: string, fields: object = {}): Line => [
  `${service}/out.log`,
  JSON.stringify({ time: timeOf(second), level, msg, ...fields }),
];

/** The files are removed when `hook` runs. Outside a test, pass `afterAll`. */
export function logsOf(
  seconds: number,
  linesAt: (second: number) => readonly (Line | false)[],
  hook = onTestFinished,
): Logs {
  const directory = temporaryDirectory("chain");
  hook(() => removeDirectory(directory));
  const files = new Map<string, string>();
  for (let second = 0; second < seconds; second++) {
    for (const line of linesAt(second)) if (line) files.set(line[0], `${files.get(line[0]) ?? ""}${line[1]}\n`);
  }
  for (const [file, text] of files) {
    mkdirSync(dirname(join(directory, file)), { recursive: true });
    writeFileSync(join(directory, file), text);
  }
  return { inputs: [directory], threads: 1 };
}

export const why = async (logs: Logs, request: WhyLogsRequest = {}): Promise<WhyResult> =>
  (await whyLogs(logs, request)).value;
export const servicesOf = ({ incidents }: WhyResult): readonly string[] =>
  incidents[0]?.chain.map(({ service }) => service) ?? [];

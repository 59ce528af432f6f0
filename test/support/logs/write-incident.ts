/** Writes the logs of a planted incident to files. */

import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { generateIncident, type IncidentOptions, type Truth } from "../../../src/demo/incident.js";

/** Writes `directory/web-1/app.log` and so on, replacing existing files. */
export const writeIncident = (directory: string, options: IncidentOptions): Truth =>
  startIncident(directory, options).truth;

export interface LiveIncident {
  readonly truth: Truth;
  /** Continues the logs, and an incident that lasted until their end. */
  appendUntil(untilMs: number): void;
}

/** Like {@link writeIncident}, but the logs can be continued. */
export function startIncident(directory: string, options: IncidentOptions): LiveIncident {
  const { truth, files, textUntil } = generateIncident(options);
  for (const file of files) {
    mkdirSync(dirname(join(directory, file)), { recursive: true, mode: 0o755 });
    writeFileSync(join(directory, file), "");
  }
  const appendUntil = (untilMs?: number): void => {
    for (const { file, text } of textUntil(untilMs)) appendFileSync(join(directory, file), text);
  };
  appendUntil();
  return { truth, appendUntil };
}

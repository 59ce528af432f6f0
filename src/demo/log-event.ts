/** What happens in the shop, before it is written in a log format. */

import type { Attributes } from "./scenarios.js";

export interface Request {
  readonly attributes: Attributes;
  readonly id: string;
  readonly client: string;
  readonly url: string;
  readonly status: number;
  readonly durationMs: number;
  /** The part of the duration that it waited before it failed. */
  readonly waitedMs: number;
}

export interface LogEvent {
  readonly timeMs: number;
  readonly node: string;
  readonly level: "info" | "warn" | "error";
  readonly message: string;
  readonly version: string;
  readonly request?: Request;
  /** Set for an event of the system, which only syslog records. */
  readonly program?: string;
}

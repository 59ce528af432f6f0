/** Writes a log entry: a self-contained message, and the same values as structured fields. */

type Write = (fields: Readonly<Record<string, unknown>>, message: string) => void;

export interface Log {
  readonly info: Write;
  readonly warn: Write;
  readonly error: Write;
}

export const LOG_LEVELS = ["info", "warn", "error"] as const;
export type LogLevel = (typeof LOG_LEVELS)[number];

export const LOG_FORMATS = ["text", "json", "ecs"] as const;
export type LogFormat = (typeof LOG_FORMATS)[number];

/** Exit codes, and the mapping from errors to them. */

import type { NodeClientError, NodeRefusal } from "./remote/node-client.js";

export const EXIT = {
  done: 0,
  internal: 1,
  /** Invalid arguments or query. */
  usage: 2,
  /** An input is missing, unreadable or changed while being read. With `--strict`, also unparsed lines. */
  input: 3,
  /** An incomplete result was allowed and printed. */
  incomplete: 4,
  /** The job failed or was canceled, the cluster is overloaded, or an incomplete result was not allowed. */
  failed: 5,
  /** No node is reachable. */
  unreachable: 6,
  /** `report --check`: the verdict is `bad`. */
  bad: 7,
  /** `report --check`: the verdict is `unknown`, because there are no records to judge. */
  unknown: 8,
  /** `doctor` has found an error. */
  unhealthy: 9,
  /** `logmr-node` was retired and must not be restarted. This is EX_CONFIG, for systemd's RestartPreventExitStatus. */
  retired: 78,
} as const;

export type ExitCode = (typeof EXIT)[keyof typeof EXIT];

/** An error with a message for the user and a specific exit code. */
export class CommandError extends Error {
  readonly code: ExitCode;

  constructor(code: ExitCode, message: string, cause?: unknown) {
    super(message, { cause });
    this.name = "CommandError";
    this.code = code;
  }
}

/** Returns an error for invalid arguments. */
export const usageError = (message: string, cause?: unknown): CommandError =>
  new CommandError(EXIT.usage, message, cause);

/** Returns the reason for which a node refused a request, such as `NO_FILES`. Undefined for other errors. */
export function refusalReasonOf(error: unknown): unknown {
  const cause = error instanceof CommandError ? error.cause : undefined;
  return cause instanceof Error && "reason" in cause ? cause.reason : undefined;
}

/** Error classes that indicate a usage mistake. They are matched by name, so that no command has to load them. */
const USAGE_ERRORS: ReadonlySet<string> = new Set([
  "QueryError",
  "FormatError",
  "PlanError",
  "ScalarError",
  "YamlError",
]);
const NODE_EXIT_CODES: Readonly<Record<NodeRefusal, ExitCode>> = {
  unreachable: EXIT.unreachable,
  unavailable: EXIT.unreachable,
  invalid: EXIT.usage,
  conflict: EXIT.usage,
  limit: EXIT.usage,
  busy: EXIT.failed,
  forbidden: EXIT.usage,
  unknown: EXIT.input,
  precondition: EXIT.failed,
  internal: EXIT.internal,
};

const isNodeError = (error: Error): error is NodeClientError => error.name === "NodeClientError";

/** Input errors that are mistakes on the command line. */
const USAGE_INPUT_CODES: ReadonlySet<unknown> = new Set(["none", "ambiguous"]);

export function exitCodeOf(error: unknown): ExitCode {
  if (error instanceof CommandError) return error.code;
  if (!(error instanceof Error)) return EXIT.internal;
  if (isNodeError(error)) return NODE_EXIT_CODES[error.code];
  if (USAGE_ERRORS.has(error.name)) return EXIT.usage;
  // The query needs more memory than `--memory` allows. A full or failing disk is not a usage error.
  if (error.name === "SpillError" && "code" in error && error.code === "memory") return EXIT.usage;
  if (error.name === "ScanError") return EXIT.input;
  if (["FailedJobError", "CodeError", "CodeProcessError", "UnsupportedCpuError"].includes(error.name))
    return EXIT.failed;
  if (error.name === "InputError") {
    return "code" in error && USAGE_INPUT_CODES.has(error.code) ? EXIT.usage : EXIT.input;
  }
  return EXIT.internal;
}

/** Returns the `code` of an error if that is a string, or else the name of `exitCode`. */
export function errorCodeOf(error: unknown, exitCode: ExitCode): string {
  if (error instanceof Error && "code" in error && typeof error.code === "string") return error.code;
  return Object.entries(EXIT).find(([, value]) => value === exitCode)?.[0] ?? "internal";
}

/** Rethrows an error that indicates a bug. For optional work, which may fail because a file was rotated or a node has stopped. */
export function ignoreOperationalError(error: unknown): undefined {
  if (exitCodeOf(error) === EXIT.internal) throw error;
  return undefined;
}

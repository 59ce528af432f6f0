/** Decoding errors, and their serialization for passing between threads. */

import { messageOf } from "../../base/message-of.js";
import { type EncodingStep, isEncoding, stepsOf } from "../../job/manifest.js";
import { InputError } from "../model/input-error.js";
import { ExpansionError } from "./expansion-guard.js";
import { MemoryLimitError, MissingKeyError, UNEXPECTED_END, UnsupportedDataError } from "./parts.js";

type Fault = "cut-off" | "corrupt" | "unsupported" | "too-compressed" | "too-large" | "no-key";

export class DecodingError extends Error {
  readonly step: EncodingStep;
  readonly fault: Fault;

  /** `cause` is the error that the step's decoder threw. */
  constructor(step: EncodingStep, cause: unknown) {
    const message = messageOf(cause);
    super(message, { cause });
    this.name = "DecodingError";
    this.step = step;
    this.fault = faultOf(message, cause);
  }
}

function faultOf(message: string, cause: unknown): Fault {
  if (message === UNEXPECTED_END) return "cut-off";
  if (cause instanceof ExpansionError) return "too-compressed";
  if (cause instanceof MemoryLimitError) return "too-large";
  if (cause instanceof MissingKeyError) return "no-key";
  return cause instanceof UnsupportedDataError ? "unsupported" : "corrupt";
}

/** Serializes an error for {@link inputErrorOf}, for example as `gzip corrupt incorrect data check`. */
export const serializeError = (error: unknown): string =>
  error instanceof DecodingError ? `${error.step} ${error.fault} ${error.message}` : messageOf(error);

/** Builds the error for the user from the output of {@link serializeError}. */
export function inputErrorOf(path: string, text: string): InputError {
  const [, step = "", fault = "", detail = ""] = /^(\S+) (\S+) (.*)$/s.exec(text) ?? [];
  const known = isEncoding(step) ? stepsOf(step)[0] : undefined;
  if (known === undefined) return new InputError("unreadable", path, `Cannot read "${path}": ${text}.`);
  const code =
    fault === "too-large" || fault === "no-key" ? "unsupported" : (fault as Exclude<Fault, "too-large" | "no-key">);
  return new InputError(code, path, `"${path}" ${problemOf(known, fault as Fault, detail)}`);
}

const isJson = (step: EncodingStep): boolean => step.startsWith("json");

function problemOf(step: EncodingStep, fault: Fault, detail: string): string {
  const pipe = (command: string): string => `${command} FILE | logmr query "…" -`;
  if (fault === "too-large") return `${detail}. Raise --memory or lower --threads.`;
  if (fault === "no-key") return `is encrypted with age, but ${detail}.`;
  if (step === "parquet" && (fault === "unsupported" || fault === "too-compressed")) {
    const problem = fault === "unsupported" ? `is Parquet with ${detail}, which logmr cannot read` : detail;
    return `${problem}. Rewrite it without that, or pipe its rows as JSON lines.`;
  }
  if (fault === "too-compressed") {
    return `${detail} and looks like a decompression bomb. If it is a log, decompress it first, or pipe it: ${pipe("zcat")}`;
  }
  if (isJson(step)) {
    return fault === "cut-off"
      ? "ends in the middle of its JSON document. Fetch it again, or close its brackets."
      : `has ${detail}. Pipe the records: ${pipe("jq -c '.NAME[]'")}`;
  }
  if (fault === "cut-off") return `ends in the middle of its ${step} data. Fetch it again.`;
  if (fault === "corrupt" && step === "age") return `is damaged or truncated: age reports "${detail}". Fetch it again.`;
  if (step === "age") return `is encrypted with ${detail}, which logmr cannot use. Pipe it: ${pipe("age -d")}`;
  if (fault === "corrupt") return `is damaged: ${step} decoding failed with "${detail}". Fetch it again.`;
  return `has ${step} data with ${detail}. Pipe it: ${pipe(step === "zstd" ? "zstd -dc --long=31" : `${step} -dc`)}`;
}

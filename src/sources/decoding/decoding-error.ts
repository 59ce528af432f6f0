/** Why a file could not be decoded, in a form that passes between threads as text. */

import { type EncodingStep, isEncoding, stepsOf } from "../../job/manifest.js";
import { TOO_COMPRESSED } from "../decoder-limits.js";
import { InputError } from "../input-error.js";
import { UNEXPECTED_END, UnsupportedDataError } from "./parts.js";

type Fault = "cut-off" | "corrupt" | "unsupported" | "too-compressed";

export class DecodingError extends Error {
  readonly step: EncodingStep;
  readonly fault: Fault;

  /** `cause` is what the decoder of the step threw. */
  constructor(step: EncodingStep, cause: unknown) {
    const message = cause instanceof Error ? cause.message : String(cause);
    super(message, { cause });
    this.name = "DecodingError";
    this.step = step;
    this.fault = faultOf(message, cause);
  }
}

function faultOf(message: string, cause: unknown): Fault {
  if (message === UNEXPECTED_END) return "cut-off";
  if (message === TOO_COMPRESSED) return "too-compressed";
  return cause instanceof UnsupportedDataError ? "unsupported" : "corrupt";
}

/** `gzip corrupt incorrect data check`, for {@link readError} on the other side. */
export const writeError = (error: unknown): string =>
  error instanceof DecodingError
    ? `${error.step} ${error.fault} ${error.message}`
    : error instanceof Error
      ? error.message
      : String(error);

/** The error of a file that could not be decoded, from what {@link writeError} made of it. */
export function readError(path: string, text: string): InputError {
  const [, step = "", fault = "", detail = ""] = /^(\S+) (\S+) (.*)$/s.exec(text) ?? [];
  const known = isEncoding(step) ? stepsOf(step)[0] : undefined;
  if (known === undefined) return new InputError("unreadable", path, `Cannot read "${path}": ${text}.`);
  return new InputError(fault as Fault, path, `"${path}" ${complaint(known, fault as Fault, detail)}`);
}

const isJson = (step: EncodingStep): boolean => step === "json" || step === "json-member";

function complaint(step: EncodingStep, fault: Fault, detail: string): string {
  if (fault === "too-compressed") return detail;
  if (isJson(step)) {
    return fault === "cut-off"
      ? "ends in the middle of its JSON document. Fetch it again, or close its brackets."
      : `has ${detail}. Pipe the records: jq -c '.NAME[]' FILE | logmr query "…" -`;
  }
  if (fault === "cut-off") return `ends in the middle of its ${step} data. Fetch it again.`;
  if (fault === "unsupported")
    return `has ${step} data with ${detail}. Pipe it: ${step} -dc${step === "zstd" ? " --long=31" : ""} FILE | logmr query "…" -`;
  return `is damaged: its ${step} data says "${detail}". Fetch it again.`;
}

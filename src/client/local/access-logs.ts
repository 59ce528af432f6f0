import { accessLogFormats } from "../../planner/access-logs.js";
import type { TextOfFormat } from "../../sources/format-fields.js";
import { formatOfInput, noteFormat, textOfInput } from "../../sources/local/input-format.js";
import type { InputFile } from "../../sources/local/inputs.js";

/** Splits local files into access logs and skipped files. `given` overrides format detection. */
export function selectAccessLogs(
  inputs: readonly InputFile[],
  given: string | undefined,
): { readonly logs: readonly InputFile[]; readonly skipped: readonly TextOfFormat[] } {
  const nowMs = Date.now();
  const files = inputs.map((input) => textOfInput(input, formatOfInput(input, nowMs, given)));
  const formats = accessLogFormats(files, given === undefined);
  for (const [index, input] of inputs.entries()) {
    const format = formats[index];
    if (format !== undefined && format !== files[index]?.format) noteFormat(input, given, format);
  }
  return {
    logs: inputs.filter((_, index) => formats[index] !== undefined),
    skipped: files.filter((_, index) => formats[index] === undefined),
  };
}

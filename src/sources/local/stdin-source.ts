/** Standard input as a source. */

import type { InputFile, Source } from "../model/source.js";
import { readsJson } from "../reading/encodings.js";
import { isEncoded, stepOf } from "../reading/known-bytes.js";
import { STDIN_LOCATOR } from "../reading/open-reader.js";
import { formatOf, SAMPLE_BYTES } from "../reading/sample.js";
import { openStdin, STDIN } from "../reading/stdin-reader.js";
import { copyStdin, describeStdinCopy } from "./encoded-stdin.js";

const sourceOf = (describe: Source<InputFile>["describe"]): Source<InputFile> => ({
  list: async () => ({ files: new Map([[STDIN, undefined]]), problems: [], isCurrent: () => true }),
  describe,
  open: () => undefined,
});

/** `format` is the value of `--format`. The sample is read at once, so that waiting for it does not count toward discovery's timeout. */
export function stdinSource(format: string | undefined): Source<InputFile> {
  const stdin = openStdin(SAMPLE_BYTES);
  if (isEncoded(stdin.sample)) {
    // An unsupported type is rejected before it is copied.
    stepOf(STDIN, stdin.sample);
    const copy = copyStdin(stdin);
    return sourceOf(() => describeStdinCopy(copy, format));
  }
  if (readsJson(format)) stdin.readJsonDocuments(SAMPLE_BYTES);
  const head = stdin.sample;
  const sample = { bytes: head, isWhole: head.length < SAMPLE_BYTES, referenceMs: Date.now() };
  const input = { path: STDIN, locator: STDIN_LOCATOR, size: undefined, mtimeMs: 0, version: undefined, head };
  return sourceOf(async () => [{ ...input, ...formatOf(sample, format) }]);
}

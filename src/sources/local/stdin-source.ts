/** Standard input as a source. */

import { readsJson } from "../asked-encoding.js";
import { SAMPLE_BYTES } from "../file-heads.js";
import { refuseEncodedStdin } from "../known-bytes.js";
import { STDIN_LOCATOR } from "../open-reader.js";
import type { Source } from "../source.js";
import { openStdin, STDIN } from "../stdin-reader.js";
import type { InputFile } from "./input-file.js";

/** `format` is the value of `--format`. The sample is read at once, so that waiting for it does not count toward discovery's timeout. */
export function stdinSource(format: string | undefined): Source<InputFile> {
  const stdin = openStdin(SAMPLE_BYTES);
  refuseEncodedStdin(stdin.sample);
  if (readsJson(format)) stdin.readJsonDocuments();
  const { sample } = stdin;
  const input = { path: STDIN, locator: STDIN_LOCATOR, size: undefined, mtimeMs: 0, version: undefined, sample };
  return {
    list: async () => ({ files: new Map([[STDIN, undefined]]), problems: [], isCurrent: () => true }),
    describe: async () => [{ ...input, isSampleWhole: sample.length < SAMPLE_BYTES }],
    open: () => undefined,
  };
}

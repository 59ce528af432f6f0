/** Decompresses a whole gzip file with the kernel, including its checksums, like a reader and its decoder thread. */

import { Inflater } from "../../../src/engine/kernels/inflater.js";
import { Kernels } from "../../../src/engine/kernels/kernels.js";
import { GzipMembers } from "../../../src/sources/reading/gzip-members.js";
import { TextCheck } from "../../../src/sources/reading/text-check.js";

const kernels = Kernels.instantiate();
const inflater = new Inflater(kernels);

/** Returns the file's content, read in pieces of up to `readBytes`. Throws if it is damaged. */
export function gunzipInKernel(file: Uint8Array, readBytes = file.length): Buffer {
  const parts: Uint8Array[] = [];
  const text = new TextCheck();
  let position = 0;
  const read = (target: Uint8Array): number => {
    const part = file.subarray(position, position + Math.min(readBytes, target.length));
    target.set(part);
    position += part.length;
    return part.length;
  };
  inflater.skip(inflater.input.length);
  new GzipMembers(inflater, read, {
    waitForSpace: () => undefined,
    take: ({ start, bytes }, check) => {
      const part = kernels.memory.bytes.slice(start, start + bytes);
      text.add(part);
      if (check !== undefined) text.finish(check);
      parts.push(part);
    },
  }).run();
  return Buffer.concat(parts);
}

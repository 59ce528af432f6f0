/** Jobs with user code: their bundles, their process, and the encoding of their keys and values. */

export { CodeProcess, closeCodeProcess } from "../code/code-process.js";
export type { BundledModule, CodeBundle } from "../code/code-protocol.js";
export { decodeValue, isPlainJson } from "../code/value-codec.js";

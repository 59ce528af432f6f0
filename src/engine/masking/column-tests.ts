/** Decides which columns a mask covers by their names. The kernel decides, as it does for the same key in JSON. */

import { KEY_KIND, kindsOfMask, type ScanMask } from "../../job/masks.js";
import { isMaskable } from "../kernels/masking/masker.js";
import type { ColumnTest } from "./column-cuts.js";

/** A value that every key masks, if it masks any. */
const RANDOM_VALUE = "q7Xw2Lr9Zt4Vb8Nk3Hs6";

export const ALWAYS: ColumnTest = () => true;

/** nginx names each cookie `$cookie_NAME`, and a name such as `cs(Cookie)` ends with punctuation. */
export const keyOfColumn = (name: string): string =>
  name.replace(/^cookie_(?=.*(?:sess|sid|token|auth|jwt)).*/i, "session_token").replace(/[^\p{L}\p{N}]+$/u, "");

/** Returns undefined if no value is masked because of any of the names of a column. */
export function columnTestOf(names: readonly string[], { layers }: ScanMask): ColumnTest | undefined {
  const kinds = layers.flatMap(kindsOfMask).filter((kind) => kind === "secrets" || kind.startsWith(KEY_KIND));
  if (kinds.length === 0) return undefined;
  const mask = { layers: [[...new Set(kinds)].join()] };
  const masks = (record: object): boolean => isMaskable(JSON.stringify(record), mask);
  // In a title such as `token=****`, the key belongs to the value that was masked in the sample.
  const keys = names.flatMap((name) => (name.includes("****") ? [] : [keyOfColumn(name), name]));
  const plain = keys.filter((key) => !masks({ [key]: null }));
  if (plain.some((key) => masks({ [key]: "x" }))) return ALWAYS;
  const uncertain = plain.find((key) => masks({ [key]: RANDOM_VALUE }));
  if (uncertain !== undefined) return (value) => masks({ [uncertain]: value });
  if (!keys.some((key) => key.toLowerCase() === "value")) return undefined;
  return (value, name) => !masks({ name }) && masks({ name, value });
}

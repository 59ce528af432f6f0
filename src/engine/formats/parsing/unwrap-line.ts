/** Removes the wrapper from one line, as a scan does before it joins records. */

import { getOrCreate } from "../../../base/get-or-create.js";
import { withText } from "../../batches/scratch.js";
import type { Format, RecordJoin } from "../model/format.js";
import { latin1Of } from "../model/latin1.js";
import { RECORD_TEXT } from "../model/pick.js";
import { PART_KINDS, wrapperFormatOf } from "../steps/text-joiner.js";
import { runFieldProgram } from "./parse-line.js";

export interface WrappedLine {
  readonly text: Uint8Array;
  /** The values that identify its stream, separated by NUL. */
  readonly stream: string;
  /** Whether the line continues in the next one of its stream. */
  readonly isPart: boolean;
}

/** By the operations of a wrapper and its other properties. Programs are cached by the identity of their format. */
const knownFormats = new WeakMap<object, Map<string, Format>>();

/** Returns a function that unwraps a line, or returns undefined if the wrapper does not parse it. */
export function wrapperReader(join: RecordJoin): (line: Uint8Array) => WrappedLine | undefined {
  const { wrapper, streams, part, cleanup } = join;
  const names = new Set([...streams, ...(part === undefined ? [] : [part.field]), RECORD_TEXT]);
  const formats = getOrCreate(knownFormats, wrapper, () => new Map<string, Format>());
  const format = getOrCreate(formats, `${cleanup} ${[...names]}`, () => wrapperFormatOf(join, names));
  return (line) => {
    const values = runFieldProgram(format, line, names)?.values;
    const text = values?.get(RECORD_TEXT);
    if (values === undefined || !(text instanceof Uint8Array)) return undefined;
    const tag = part && values.get(part.field);
    const isPart =
      part !== undefined &&
      tag instanceof Uint8Array &&
      withText(tag, 0, ({ call }, start) => call.marksPartialLine(start, tag.length, PART_KINDS[part.kind])) !== 0;
    const keys = streams.map((name) => values.get(name));
    return { text, stream: keys.map((key) => (key instanceof Uint8Array ? latin1Of(key) : "")).join("\0"), isPart };
  };
}

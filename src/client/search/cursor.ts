/** A cursor is the position of a record as one word. It stays valid while the files grow. */

import type { RecordPosition } from "../../engine/front/search.js";
import { CommandError, usageError } from "../exit-codes.js";

const CURSOR = /^(-?\d{1,18})?\0([^\0]*)\0([^\0]+)\0(\d{1,15})$/;

export const cursorOf = ({ time, node, file, offset }: RecordPosition): string =>
  Buffer.from([time ?? "", node ?? "", file, offset].join("\0")).toString("base64url");

/** Throws a {@link CommandError} if `text` does not come from {@link cursorOf}. */
export function parseCursor(text: string): RecordPosition {
  const [, time, node, file, offset] = CURSOR.exec(Buffer.from(text, "base64url").toString()) ?? [];
  if (file === undefined) throw usageError(`${JSON.stringify(text)} is not a cursor; copy one from an earlier search`);
  return { time: time === undefined ? null : BigInt(time), node: node || null, file, offset: Number(offset) };
}

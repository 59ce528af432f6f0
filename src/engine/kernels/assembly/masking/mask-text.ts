/** Masks sensitive values in place. Each detector sees the result of the previous ones, so no pseudonym depends on a secret. */

import { i64At, isNull, setI64, setNull, spanAddress, spanLength, Vector } from "../vector";
import { maskCards } from "./cards";
import { decodeText, takeChanged } from "./decoded-text";
import { maskEmails } from "./emails";
import { maskIpAddresses } from "./ip-addresses";
import { maskKeyedValues } from "./keyed-values";
import { CARDS, EMAILS, IPS, MaskSettings, NAMED_KEYS, SECRETS } from "./settings";
import { maskTokens } from "./tokens";

/** `findSensitive` reads a longer string in pieces that overlap by this much. */
const OVERLAP_BYTES: u32 = 4096;

/** Returns the kinds that were found. See `decodeText` for `workspace` and `writes`. */
export function maskText(settings: MaskSettings, text: usize, length: u32, workspace: usize, writes: bool): u32 {
  const kinds = settings.kinds;
  decodeText(text, length, workspace, writes);
  if (kinds & (SECRETS | NAMED_KEYS)) maskKeyedValues(settings);
  if (kinds & SECRETS) maskTokens(settings);
  let found: u32 = takeChanged() ? SECRETS : 0;
  if (kinds & CARDS) maskCards();
  if (takeChanged()) found |= CARDS;
  if (kinds & EMAILS) maskEmails(settings);
  if (takeChanged()) found |= EMAILS;
  if (kinds & IPS) maskIpAddresses(settings);
  return takeChanged() ? found | IPS : found;
}

/** `sensitive_kinds`. `names` has a span for each set of kinds, and `workspace` suffices for `pieceBytes` of text. */
export function findSensitive(column: Vector, settings: MaskSettings, names: usize, workspace: usize, pieceBytes: u32, out: Vector, rows: u32): void {
  for (let row: u32 = 0; row < rows; row++) {
    const span: u64 = isNull(column, row) == 0 ? u64(i64At(column, row)) : 0;
    const length = spanLength(span);
    let found: u32 = 0;
    for (let offset: u32 = 0; offset < length; offset += pieceBytes - OVERLAP_BYTES) {
      found |= maskText(settings, spanAddress(span) + offset, min(pieceBytes, length - offset), workspace, false);
    }
    setI64(out, row, load<i64>(names + (usize(found) << 3)));
    setNull(out, row, u32(found == 0));
  }
}

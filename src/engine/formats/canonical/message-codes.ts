/**
 * Network devices put the syslog severity in the code of a message: `%ASA-4-106023:` and `%LINK-3-UPDOWN:` for Cisco and
 * Arista, and `%%01IFNET/4/LINK_STATE(l):` for Huawei and H3C.
 */

import type { Derivation } from "../model/format.js";
import { latin1Of } from "../model/latin1.js";
import { DEVICE_SEVERITY, RECORD_TEXT } from "../model/pick.js";

const CODE = String.raw`%(?:[A-Z][A-Z\d_]+(?:-[A-Za-z]\w*)?-|%\d\d\w+/)([0-7])[-/]\w+ ?[:(]`;
const HAS_CODE = new RegExp(CODE);
const PERCENT = 0x25;
const HEADER_BYTES = 200;

export const hasMessageCode = (line: Uint8Array): boolean =>
  line.includes(PERCENT) && HAS_CODE.test(latin1Of(line.subarray(0, HEADER_BYTES)));

export const FIND_SEVERITY: readonly Derivation[] = [
  { kind: "pick", as: "text", sources: [{ field: RECORD_TEXT }], field: "text with a code" },
  { kind: "match", from: "text with a code", pattern: `.*?${CODE}`, field: DEVICE_SEVERITY },
];

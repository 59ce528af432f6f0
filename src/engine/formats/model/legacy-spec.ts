/** Rewrites format strings for older versions, which read them in listings, manifests and segments. */

import type { OlderRelease } from "../../../job/revisions.js";
import { isDetachedLayout } from "../../time/date-layouts.js";
import { type BaseSpec, type FormatSpec, mapBases } from "./format-spec.js";
import { previousFormatString } from "./previous-spec.js";
import { parseSpec, printSpec } from "./spec-syntax.js";

/** Returns the nearest format string that an older release understands, which is usually `format` itself. Never throws. */
export function legacyFormatString(given: string, release: OlderRelease): string {
  const format = previousFormatString(given);
  if (release === "0.5") return format;
  const current = parseSpec(format);
  const hasNewBase = basesOf(current).some((base) => baseIn04(base) !== base);
  const spec = hasNewBase ? mapBases(current, baseIn04) : current;
  return hasNewBase ? printSpec(spec) : format;
}

const basesOf = ({ prefixes, base }: FormatSpec): readonly BaseSpec[] => [
  base,
  ...prefixes.flatMap((prefix) => (prefix.kind === "mixed" ? prefix.others.flatMap(basesOf) : [])),
];

/** The formats that version 0.4 lacks, each with the one that it detects instead. */
const LOOKALIKES = new Map([
  ["pid-level", "openstack"],
  ["level-thread", "tomcat"],
  ["comma-level", "cbs"],
]);

function baseIn04(base: BaseSpec): BaseSpec {
  if (base.kind === "columns" && base.name === "xml")
    return { kind: "plain", options: { time: "iso", reach: 999, level: "marked" } };
  const name = base.kind === "named" ? LOOKALIKES.get(base.name) : undefined;
  return name === undefined ? base : { kind: "named", name };
}

/** Whether version 0.4 can read a detected format, but infers a wrong one for such logs of its own. */
export const hasRevisedLayout = (format: string): boolean =>
  basesOf(parseSpec(format)).some((base) => {
    if (base.kind === "template") return /\$request_method|\$field\d \[\$time_local/.test(base.template);
    return isDetachedLayout(
      (base.kind === "plain" && base.options.time) || (base.kind === "records" && base.records.roles?.layout) || "",
    );
  });

/** Returns the format string that version 0.4.0 understands, which lacks the role `profile`. Never throws. */
export function withoutProfile(format: string): string {
  const { prefixes, base } = parseSpec(format);
  if (base.kind !== "records" || base.records.roles?.profile === undefined) return format;
  const { profile: _, ...roles } = base.records.roles;
  return printSpec({ prefixes, base: { kind: "records", records: { ...base.records, roles } } });
}

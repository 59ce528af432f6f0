/** Rewrites format strings for the previous release, which reads them in listings, manifests and segments. */

import { type BaseSpec, mapBases, type PlainSpec } from "./format-spec.js";
import { parseSpec, printSpec } from "./spec-syntax.js";

/** Every format string that needs a rewrite has one of these. */
const MAY_BE_NEWER = /%g|epochColumn|<only>/;

/** Returns the nearest format string that version 0.5 understands, which is usually `format` itself. Never throws. */
export const previousFormatString = (format: string): string =>
  MAY_BE_NEWER.test(format) ? printSpec(mapBases(parseSpec(format), previousBase)) : format;

/** Version 0.5 stops at the milliseconds of a fraction in groups. */
const previousLayout = (layout: string): string => layout.replace(/.%g.*/, "%z");

function previousBase(base: BaseSpec): BaseSpec {
  if (base.kind === "plain") {
    const options = previousPlain(base.options);
    return Object.keys(options).length === 0 ? { kind: "named", name: "plain" } : { kind: "plain", options };
  }
  if (base.kind !== "records" || base.records.roles === undefined) return base;
  const { layout, otherLayout } = base.records.roles;
  const roles = {
    ...base.records.roles,
    ...(layout && { layout: previousLayout(layout) }),
    ...(otherLayout && { otherLayout: previousLayout(otherLayout) }),
  };
  return { kind: "records", records: { ...base.records, roles } };
}

/** Version 0.5 finds no Unix time among words, and no records between markers. */
function previousPlain(options: PlainSpec): PlainSpec {
  const { epochColumn = "", ...others } = options;
  const { time, begins } = options;
  return {
    ...(epochColumn.includes(" ") ? others : options),
    ...(time && { time: previousLayout(time) }),
    ...(begins?.includes("<only>") && { begins: ["<text>"] }),
  };
}

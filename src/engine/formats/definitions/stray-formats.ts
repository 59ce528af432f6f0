/** The formats in which a scan reads the records that neither a file's main format nor the others in its sample parse. */

import { lazy } from "../../../base/lazy.js";
import type { Format, StrayFormat } from "../model/format.js";
import { FORMATS, formatByName } from "./formats.js";
import { canMix, supplyOf } from "./mixed-formats.js";
import { plainFormat } from "./plain.js";
import { recordFormat } from "./record-formats.js";

/** A timestamp that starts later is not in a header. A line that starts with a brace is a damaged record. */
export function timedStrayFormat(): Format {
  const timed = plainFormat({ time: "iso", reach: 32, level: "marked", needsTime: true });
  return { ...timed, required: [{ kind: "not", text: "{" }, ...timed.required] };
}

const HEADER: StrayFormat["evidence"] = ["_time", "_level"];

/** Other logs match some formats by accident, which only a sample can rule out. */
const isDistinctive = (format: Format): boolean =>
  (format.priority ?? "specific") === "specific" &&
  (format.isGeneral ?? format.loose ?? format.bareName ?? format.isCandidate ?? format.mixing) === undefined;

const applicationLogs = lazy(() =>
  FORMATS.flatMap((format): StrayFormat | [] =>
    format.startShapes !== undefined && canMix(format) && supplyOf(format) === "rows" && isDistinctive(format)
      ? { format, shapes: format.startShapes, evidence: HEADER }
      : [],
  ),
);

/** The first one that accepts a record applies. */
export function strayFormats(main: Format): readonly StrayFormat[] {
  const all: readonly StrayFormat[] = [
    { format: recordFormat({ kind: "json", columns: [] }), shapes: ["{"], evidence: ["_level"] },
    ...applicationLogs(),
    { format: recordFormat({ kind: "logfmt", columns: [] }), shapes: ["%"], evidence: HEADER },
    { format: formatByName("gin"), shapes: ["[GIN] "], evidence: HEADER },
    { format: formatByName("combined"), shapes: ["d", "::"], evidence: HEADER },
    { format: timedStrayFormat(), evidence: ["_level"], omitsHeader: true },
    { format: plainFormat({ level: "marked" }), evidence: "trace" },
  ];
  // A line that the main format rejects is damaged, whatever a variant of that format finds in it.
  const kind = main.required[0]?.kind;
  const isKeyed = kind === "json" || kind === "logfmt";
  return all.filter(({ format }) => format.name !== main.name && !(isKeyed && format.required[0]?.kind === kind));
}

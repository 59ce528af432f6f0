/**
 * The places in a file at which its timestamps step back, although time goes on. They become the prefix `steps(…)`, and a scan reads
 * the text between them in formats of their own:
 *
 *     steps(4711):syslog:2025-10                         syslog:2024-10, and from byte 4711 on, syslog:2025-10
 *     tz(Europe/Berlin):steps(4711@1761440400):python    from byte 4711 on, 02:00 to 02:59 is the second such hour of that night
 */

import type { FormatSegment } from "../../../job/format-segments.js";
import { type ClockStep, mapMonths, type Prefix } from "../model/format-spec.js";
import { parseSpec, printSpec } from "../model/spec-syntax.js";

export const stepsOf = (format: string): readonly ClockStep[] =>
  parseSpec(format).prefixes.flatMap((prefix) => (prefix.kind === "steps" ? prefix.steps : []));

/** `format` must have no steps. A zone stays the first prefix. */
export function withSteps(format: string, steps: readonly ClockStep[]): string {
  if (steps.length === 0) return format;
  const { prefixes, base } = parseSpec(format);
  const sorted = steps.toSorted((left, right) => left.start - right.start);
  const at = prefixes[0]?.kind === "zone" ? 1 : 0;
  return printSpec({ prefixes: prefixes.toSpliced(at, 0, { kind: "steps", steps: sorted }), base });
}

/** Returns the format, without steps, of the record that starts at an offset. */
export function formatAt(format: string, offset: number): string {
  const steps = stepsOf(format);
  if (steps.length === 0) return format;
  const years = steps.filter(({ start, setBackSeconds }) => setBackSeconds === undefined && start > offset).length;
  const hours = steps.filter(({ setBackSeconds }) => setBackSeconds !== undefined);
  const passed = hours.findLast(({ start }) => start <= offset)?.setBackSeconds ?? 0;
  const spec = parseSpec(format);
  const prefixes = spec.prefixes.flatMap((prefix): Prefix | [] => {
    if (prefix.kind === "zone" && hours.length > 0) return { kind: "zone", zone: `${prefix.zone}@${passed}` };
    return prefix.kind === "steps" ? [] : prefix;
  });
  const earlier = (month: string): string => month.replace(/^\d{4}/, (year) => String(Number(year) - years));
  return printSpec(mapMonths({ ...spec, prefixes }, earlier));
}

/** Returns the formats between the steps, starting at offset 0. A format without steps has one. */
export const steppedSegmentsOf = (format: string): readonly FormatSegment[] =>
  [0, ...stepsOf(format).map(({ start }) => start)].map((start) => ({ start, format: formatAt(format, start) }));

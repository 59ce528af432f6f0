/** Arranges the spans among the lines of a trace as a tree on a time axis. It uses no recursion. */

import { durationsOf } from "../../analysis/series/fields.js";
import type { Line } from "./model.js";

const SPAN_ID = /(?<!parent[._-]?)(?:^|\.)span[._-]?id$/i;
const PARENT_ID = /(?:^|\.)parent[._-]?(?:span[._-]?)?id$/i;
const OPERATION = /^(?:operation(?:[._]?name)?|(?:span[._]?)?name)$/i;
const SERVICE = /(?:^|\.)service(?:[._]?name)?$/i;
/** A root's parent is empty or all zeros. */
const NO_ID = /^(?:0*|null|root|-)$/;
const AMOUNT = /^(\d+(?:\.\d+)?(?:e[+-]?\d+)?) ?(ns|us|µs|ms|s)?$/;
const MS_PER_SUFFIX: Readonly<Record<string, number>> = { ns: 1e-6, us: 1e-3, µs: 1e-3, ms: 1, s: 1000 };

interface Span {
  readonly line: Line;
  readonly id: string;
  readonly parent: string | undefined;
  readonly timeMs: number;
  readonly durationMs: number;
}

export interface SpanRow extends Pick<Span, "line" | "durationMs"> {
  readonly name: string;
  readonly service: string | undefined;
  /** From the start of the trace. */
  readonly startMs: number;
  readonly depth: number;
  /** Whether it is drawn as a root because its parent is missing, or to break a cycle. */
  readonly isDetached: boolean;
}

const fieldOf = ({ fields }: Line, name: RegExp): string | undefined => fields?.find(([key]) => name.test(key))?.[1];

function idOf(line: Line, name: RegExp): string | undefined {
  const id = fieldOf(line, name) ?? "";
  return NO_ID.test(id) ? undefined : id;
}

/** Of several lines with one span ID, the one with the longest duration stands for the span. */
function spansOf(lines: readonly Line[]): ReadonlyMap<string, Span> {
  const types = new Map<string, "i64" | "f64">();
  for (const [name, value] of lines.flatMap(({ fields = [] }) => fields)) {
    if (AMOUNT.test(value) && types.get(name) !== "f64") types.set(name, value.includes(".") ? "f64" : "i64");
  }
  const durations = durationsOf([...types].map(([name, type]) => ({ name, type })));
  const spans = new Map<string, Span>();
  for (const line of lines) {
    const [id, timeMs, fields] = [idOf(line, SPAN_ID), line.timeMs, new Map(line.fields)];
    const [durationMs] = durations.flatMap(({ name, msPerUnit }) => {
      const [, amount, suffix = ""] = AMOUNT.exec(fields.get(name) ?? "") ?? [];
      const ms = Number(amount) * (MS_PER_SUFFIX[suffix] ?? msPerUnit);
      return Number.isFinite(ms) ? [ms] : [];
    });
    if (id === undefined || timeMs === null || durationMs === undefined) continue;
    if (durationMs > (spans.get(id)?.durationMs ?? -1))
      spans.set(id, { line, id, parent: idOf(line, PARENT_ID), timeMs, durationMs });
  }
  return spans;
}

/** Exporters stamp a span with its start, and loggers with its end. In that case, children precede their parents. */
function isStampedAtEnd(spans: ReadonlyMap<string, Span>): boolean {
  const leads = [...spans.values()].map(({ parent = "", timeMs }) => (spans.get(parent)?.timeMs ?? timeMs) - timeMs);
  return leads.reduce((votes, leadMs) => votes + Math.sign(leadMs), 0) > 0;
}

/** Returns each span once, depth first, with siblings by start. A span is a line with a span ID, time and duration. */
export function waterfallOf(lines: readonly Line[]): readonly SpanRow[] {
  const spans = spansOf(lines);
  const isAtEnd = isStampedAtEnd(spans);
  const startOf = ({ timeMs, durationMs }: Span): number => (isAtEnd ? timeMs - durationMs : timeMs);
  const sorted = [...spans.values()].sort((left, right) => startOf(left) - startOf(right));
  const originMs = sorted[0] === undefined ? 0 : startOf(sorted[0]);
  const children = new Map(sorted.map(({ id }): [string, Span[]] => [id, []]));
  for (const span of sorted.toReversed()) children.get(span.parent ?? "")?.push(span);
  const roots = sorted.filter(({ parent = "" }) => !spans.has(parent));
  // What no root reaches hangs from a cycle.
  const stack = [...roots, ...sorted].reverse().map((span) => ({ span, depth: 0 }));
  const rows = new Map<string, SpanRow>();
  for (let next = stack.pop(); next !== undefined; next = stack.pop()) {
    const { span, depth } = next;
    const { id, line, parent, durationMs } = span;
    if (rows.has(id)) continue;
    rows.set(id, {
      line,
      name: fieldOf(line, OPERATION) || line.message || id,
      service: fieldOf(line, SERVICE),
      startMs: startOf(span) - originMs,
      durationMs,
      depth,
      isDetached: depth === 0 && parent !== undefined,
    });
    for (const child of children.get(id) ?? []) stack.push({ span: child, depth: depth + 1 });
  }
  return [...rows.values()];
}

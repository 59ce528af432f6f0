/** The spans of a trace on a time axis. Each leads to the lines around it. */

import type { JSX } from "preact";
import type { SpanRow } from "../../explore/waterfall.js";
import { cssColor } from "../charts/colors.js";
import { visible } from "../format.js";
import { durationText } from "./duration-lane.js";
import { keyOf } from "./line-row.js";
import { Mark } from "./parts.js";
import { openAround } from "./view.js";

/** Deeper spans would leave no room for their names. */
const MAX_INDENT = 12;

interface WaterfallProps {
  readonly spans: readonly SpanRow[];
  nameOfFile(file: string): string;
}

export const lengthOf = (spans: readonly SpanRow[]): number =>
  spans.reduce((max, { startMs, durationMs }) => Math.max(max, startMs + durationMs), 0);

export function Waterfall({ spans, nameOfFile }: WaterfallProps): JSX.Element {
  const totalMs = lengthOf(spans) || 1;
  const share = (ms: number): string => `${(100 * ms) / totalMs}%`;
  const originOf = ({ service, line }: SpanRow): string => service ?? nameOfFile(line.file);
  const origins = [...new Set(spans.map(originOf))];
  const rows = spans.map((span) => {
    const { line, name, startMs, durationMs, depth, isDetached } = span;
    const isError = line.level === "error" || line.level === "fatal";
    const background = cssColor(isError ? "error" : origins.indexOf(originOf(span)));
    const title = visible(`${name} in ${originOf(span)}, after ${durationText(startMs)}`);
    return (
      <li key={keyOf(line)}>
        <button type="button" title={title} onClick={() => openAround(line, { scope: "file" })}>
          <span class="clip" style={{ paddingInlineStart: `calc(${Math.min(depth, MAX_INDENT)} * var(--indent))` }}>
            {isError && <Mark tone="error" />} {isDetached && <span class="pill">no parent</span>} {visible(name)}{" "}
            <span class="muted">{visible(originOf(span))}</span>
          </span>
          <span class="span-track">
            <i style={{ left: share(startMs), width: share(durationMs), background }} />
          </span>
          <span>{durationText(durationMs)}</span>
        </button>
      </li>
    );
  });
  return (
    <div class="waterfall">
      <p aria-hidden="true">
        <span>Span</span>
        <span class="span-scale">
          <span>0</span>
          <span>{durationText(totalMs)}</span>
        </span>
        <span>Duration</span>
      </p>
      <ol aria-label="Spans">{rows}</ol>
    </div>
  );
}

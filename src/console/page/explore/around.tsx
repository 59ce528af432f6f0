/** The lines around a record, or those of its trace. Both ignore the search and the selected inputs. */

import type { JSX } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { Services } from "../../../analysis/failures/services.js";
import type { LogFile } from "../../../analysis/series/dimensions.js";
import { nameList } from "../../../base/name-list.js";
import type { Line, LinesEvent } from "../../explore/model.js";
import { type SpanRow, waterfallOf } from "../../explore/waterfall.js";
import { LinkButton } from "../controls.js";
import { counted, numberOf, visible } from "../format.js";
import { setParams } from "../location.js";
import { status } from "../status.js";
import { stampOf } from "../times.js";
import { useAnswer } from "../use-stream.js";
import { LineList } from "./line-list.js";
import { keyOf, keysOf, type RowStyle } from "./line-row.js";
import { Choice, Pending } from "./parts.js";
import { gapOf } from "./verdict.js";
import { type Anchor, type ContextScope, go, traceSelection, view } from "./view.js";
import { lengthOf, Waterfall } from "./waterfall.js";

const FIRST_COUNT = 100;
const MAX_COUNT = 1600;
const TRACE_PAGE = { limit: 2000, withFields: true };
const FORMS = { spans: "Waterfall", lines: "Lines" } as const;

/** Names the services as `why` does. */
function spansOf(lines: readonly Line[], paths: readonly string[]): readonly SpanRow[] {
  const fileOf = ({ node, file }: Line): LogFile => ({ node, path: file });
  const files = new Map(lines.map((line) => [`${line.node} ${line.file}`, fileOf(line)]));
  for (const path of lines[0]?.node === null ? paths : []) files.set(`null ${path}`, { node: null, path });
  const services = new Services([...files.values()], undefined);
  return waterfallOf(lines, (line) => line.container?.service ?? services.nameOf(fileOf(line)));
}

function traceSummary(lines: readonly Line[], spans: readonly SpanRow[], isCut: boolean): string {
  const nodes = [...new Set(lines.flatMap(({ node }) => node ?? []))];
  const elapsedMs = Math.max(lengthOf(spans), (lines.at(-1)?.timeMs ?? 0) - (lines[0]?.timeMs ?? 0));
  const where = nodes.length === 0 ? "" : ` on ${nameList(nodes)}`;
  return `${isCut ? "The newest " : ""}${counted(lines.length, "line")}${where} in ${numberOf(elapsedMs)} ms.`;
}

interface AroundProps {
  readonly anchor: Anchor;
  readonly style: RowStyle;
  /** All local files, from whose paths the names of services are derived. */
  readonly paths: readonly string[];
}

export function Around({ anchor, style, paths }: AroundProps): JSX.Element {
  const { scope, trace } = view.value;
  const { inputs } = status.value;
  const [count, setCount] = useState(FIRST_COUNT);
  const request = useAnswer<LinesEvent>(
    trace === undefined ? "explore/context" : "explore/lines",
    trace === undefined ? { inputs, ...anchor, scope, count } : { ...traceSelection(), ...TRACE_PAGE },
  );
  const back = useRef<HTMLButtonElement>(null);
  useEffect(() => back.current?.focus(), []);
  const { answer } = request;
  const lines = (trace === undefined ? answer?.lines : answer?.lines.toReversed()) ?? [];
  const spans = useMemo(() => (trace === undefined ? [] : spansOf(lines, paths)), [answer]);
  const [form, setForm] = useState<keyof typeof FORMS>("spans");
  // The anchor's file may have been rotated.
  const isRenamed = ({ node, offset, timeMs }: Line): boolean =>
    node === anchor.node && offset === anchor.offset && timeMs === anchor.timeMs;
  const isAnchor = (line: Line): boolean =>
    keysOf(anchor).includes(keyOf(line)) && Math.abs((line.timeMs ?? 0) - (anchor.timeMs ?? line.timeMs ?? 0)) < 1000;
  const anchorIndex = lines.findIndex(lines.some(isAnchor) ? isAnchor : isRenamed);
  const anchorMs = lines[anchorIndex]?.timeMs ?? undefined;
  const title =
    trace === undefined
      ? `Around ${anchorMs === undefined ? "this line" : stampOf(anchorMs).slice(11, 19)}`
      : `Trace ${trace}`;
  const summary = trace === undefined || !answer ? "Oldest first." : traceSummary(lines, spans, answer.cursor !== null);
  const scopes = {
    file: style.nameOfFile(anchor.file),
    ...(anchor.node === null ? { node: "All files" } : { node: `All of ${anchor.node}`, all: "All nodes" }),
  };
  const originMs = trace === undefined ? undefined : (lines[0]?.timeMs ?? undefined);
  return (
    <div class="pane column around">
      <div class="subhead actions">
        <button type="button" class="btn" ref={back} onClick={() => go({})}>
          ← Back
        </button>
        <p class="grow">
          <b>{visible(title)}</b>{" "}
          <span class="muted">{`${summary} The search does not apply here. ${answer ? gapOf(answer.coverage) : ""}`}</span>
        </p>
        {spans.length > 0 && <Choice<typeof form> label="Show as" options={FORMS} value={form} onChange={setForm} />}
        {trace === undefined && count < MAX_COUNT && (
          <LinkButton onClick={() => setCount(count * 4)}>More lines</LinkButton>
        )}
        {trace === undefined && (
          <Choice<ContextScope>
            label="Scope"
            options={scopes}
            value={scope}
            onChange={(chosen) => setParams({ scope: chosen }, { replace: true })}
          />
        )}
      </div>
      {answer === undefined ? (
        <Pending request={request} doing="Reading" />
      ) : spans.length > 0 && form === "spans" ? (
        <Waterfall spans={spans} anchor={lines[anchorIndex]} />
      ) : (
        <LineList
          count={lines.length}
          itemAt={(index) => lines[index]}
          anchorIndex={anchorIndex}
          style={{ ...style, originMs }}
        />
      )}
    </div>
  );
}

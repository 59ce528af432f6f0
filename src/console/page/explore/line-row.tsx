/** One line of a list, and the fields and actions that it opens to. */

import { signal } from "@preact/signals";
import type { ComponentChildren, CSSProperties, JSX } from "preact";
import { type PodPath, parsePodPath, podColor } from "../../../job/pods.js";
import type { Line, LinePosition, RecordEvent } from "../../explore/model.js";
import { Button, QuietButton } from "../controls.js";
import { counted, visible } from "../format.js";
import { status } from "../status.js";
import { stampOf } from "../times.js";
import { copy } from "../toast.js";
import { useAnswer } from "../use-stream.js";
import { type Column, detailsOf, FILE, messageIn, valueIn } from "./columns.js";
import { FilterButtons, Level, Marked } from "./parts.js";
import { go, narrowed, openAround, openTrace, view } from "./view.js";

export const keyOf = ({ node, file, offset }: LinePosition): string => JSON.stringify([node, file, offset]);

/** The keys that the line at a position may have. `why` names a machine after a directory, even if its lines have no node. */
export const keysOf = (position: LinePosition): readonly string[] => [
  keyOf(position),
  keyOf({ ...position, node: null }),
];

/** The keys of the lines that What's different found to be the first of their pattern. They stand out in their context. */
export const newLines = signal<ReadonlySet<string>>(new Set());

/** What the rows of one list share. */
export interface RowStyle {
  nameOfFile(file: string): string;
  readonly showsDays: boolean;
  /** If set, each row shows the time since then. */
  readonly originMs?: number | undefined;
  /** If set, the rows are those of a table with these fields. */
  readonly columns?: readonly Column[] | undefined;
  /** The width of a table's node column, in characters. Undefined if the lines have no node. */
  readonly nodeWidth?: number | undefined;
}

/** Widths in a table, in characters. */
export const LEVEL_WIDTH = 7;
export const timeWidth = ({ showsDays }: Pick<RowStyle, "showsDays">): number =>
  (showsDays ? "03-02 14:02:30.123" : "14:02:30.123").length;

interface RowProps extends RowStyle {
  readonly line: Line;
  /** Undefined if the row does not open. */
  readonly isOpen?: boolean;
  readonly tabIndex?: number;
  onClick(): void;
}

/** Hues in degrees, by `podColor`. */
const POD_HUES = [150, 260, 320, 200, 125, 235, 290, 175];

const podStyle = (name: string): CSSProperties => ({ "--hue": String(POD_HUES[podColor(name, POD_HUES.length)]) });

function PodName({ path: { namespace, pod, container } }: { readonly path: PodPath }): JSX.Element {
  return (
    <span class="pod clip" style={podStyle(pod)} title={visible(`${namespace} ${pod} ${container}`)}>
      <span class="muted">{visible(namespace)}</span> {visible(pod)} <span class="muted">{visible(container)}</span>
    </span>
  );
}

function FileName({
  line: { file, container },
  nameOfFile,
}: { readonly line: Line } & Pick<RowStyle, "nameOfFile">): JSX.Element {
  if (container !== undefined)
    return (
      <span class="pod clip" style={podStyle(container.name)}>
        {visible(container.name)}
      </span>
    );
  const pod = parsePodPath(file);
  return pod === undefined ? <span class="file muted clip">{nameOfFile(file)}</span> : <PodName path={pod} />;
}

function Cells({ line, style }: { readonly line: Line; readonly style: RowStyle }): JSX.Element {
  const { timeMs, level, node, marks } = line;
  const cell = (width: number, content: ComponentChildren, kind = "", bar?: string): JSX.Element => (
    <span class={`cell clip ${kind}`} style={{ "--width": `${width}ch`, "--bar": bar }}>
      {content}
    </span>
  );
  const field = ({ name, width, isNumeric, longest }: Column): JSX.Element => {
    if (name === FILE) return cell(width, <FileName line={line} nameOfFile={style.nameOfFile} />);
    const value = valueIn(line, name);
    const bar = longest && value ? `${Math.min(100, (100 * Number(value)) / longest)}%` : undefined;
    return cell(width, value && <Marked text={value} marks={marks} />, isNumeric ? "is-number" : "", bar);
  };
  return (
    <>
      {cell(timeWidth(style), timeMs !== null && stampOf(timeMs).slice(-timeWidth(style)), "muted")}
      {cell(LEVEL_WIDTH, level && <Level level={level} />)}
      {style.nodeWidth !== undefined && cell(style.nodeWidth, <span class="node">{node}</span>)}
      {style.columns?.map(field)}
    </>
  );
}

function Origin({ line, style }: { readonly line: Line; readonly style: RowStyle }): JSX.Element {
  const [{ timeMs, level, node, file }, { originMs, nameOfFile }] = [line, style];
  return (
    <>
      {timeMs !== null && <span class="muted">{stampOf(timeMs).slice(-timeWidth(style))}</span>}
      {timeMs !== null && originMs !== undefined && <span class="offset">+{timeMs - originMs} ms</span>}
      <Level level={level} />
      {parsePodPath(file) === undefined && node !== null && <span class="node clip">{node}</span>}
      <FileName {...{ line, nameOfFile }} />
    </>
  );
}

export function LineRow({ line, isOpen, tabIndex, onClick, ...style }: RowProps): JSX.Element {
  const { level, folded, raw, marks, exception } = line;
  const text = view.value.isRaw ? (
    <Marked text={raw} marks={marks} />
  ) : (
    <>
      {exception !== undefined && (
        <>
          <b>
            <Marked text={exception} marks={marks} />
          </b>{" "}
        </>
      )}
      <Marked text={messageIn(line, style.columns)} marks={marks} />{" "}
      <span class="muted">
        <Marked text={detailsOf(line, style.columns)} marks={marks} />
      </span>
    </>
  );
  return (
    <button type="button" class={`row is-${level}`} aria-expanded={isOpen} tabIndex={tabIndex} onClick={onClick}>
      {style.columns === undefined ? <Origin {...{ line, style }} /> : <Cells {...{ line, style }} />}
      {newLines.value.has(keyOf(line)) && <span class="pill">new</span>}
      <span class="text clip">{text}</span>
      {folded > 0 && <span class="folded">+{counted(folded, "line")}</span>}
    </button>
  );
}

export function LineDetail({ line }: { readonly line: Line }): JSX.Element {
  const { node, file, offset, timeMs, marks } = line;
  const { inputs } = view.value;
  const { answer, error } = useAnswer<RecordEvent>("explore/record", { inputs, node, file, offset, timeMs });
  // After a rotation, another record without a time may be at this offset.
  const record = answer?.raw.startsWith(line.raw.replace(/…$/, "")) ? answer : undefined;
  const { raw = line.raw, fields = [], traceId = null, traceField, patternTerm = null } = record ?? {};
  const isBlock = ({ value }: (typeof fields)[number]): boolean => value.includes("\n");

  const everywhere = status.value.isLocal ? "in all files" : "on all nodes";
  return (
    <div class="detail stack">
      <div class="actions">
        <Button onClick={() => openAround(line)}>Lines around this</Button>
        {traceId !== null && (
          <Button onClick={() => openTrace(line, traceId, traceField ?? undefined)}>This trace {everywhere}</Button>
        )}
        {patternTerm !== null && (
          <Button onClick={() => go({ q: narrowed(patternTerm), tab: undefined })}>Lines like this</Button>
        )}
        <QuietButton onClick={() => copy(raw, "Line")}>Copy line</QuietButton>
      </div>
      {error !== undefined && <p class="bad">{error}</p>}
      <ul class="fields">
        {fields
          .filter((field) => !isBlock(field))
          .map(({ name, value, term }) => (
            <li key={name}>
              <span class="muted clip">{visible(name)}</span>
              <span class="grow">
                <Marked text={value} marks={marks} />
              </span>
              {term !== null && <FilterButtons term={term} label={visible(`this ${name}`)} />}
            </li>
          ))}
      </ul>
      {[...fields.filter(isBlock).map(({ value }) => value), raw].map((text) => (
        <pre class="code" key={text}>
          <Marked text={text} marks={marks} />
        </pre>
      ))}
    </div>
  );
}

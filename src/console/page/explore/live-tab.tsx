/** The live tail. Scrolling or opening a row pauses it, and Space resumes it. */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { SearchSelection } from "../../../charts/line-selection.js";
import type { Line, Notice, TailEvent } from "../../explore/model.js";
import { LinkButton } from "../controls.js";
import { useWindowEvent } from "../effects.js";
import { counted } from "../format.js";
import { useStream } from "../use-stream.js";
import { LineList } from "./line-list.js";
import type { RowStyle } from "./line-row.js";
import { Mark, Pending } from "./parts.js";
import { view } from "./view.js";

/** Older rows are dropped, which keeps memory flat. */
const MAX_ROWS = 2000;

interface Feed {
  /** Newest first. */
  readonly rows: readonly (Line | Notice)[];
  /** The number of lines that have arrived. */
  readonly received: number;
}

/** The files of several nodes arrive separately, so lines since the last notice are merged by time. */
function withEvent({ rows, received }: Feed, event: TailEvent): Feed {
  if (event.type === "following") return { rows: [], received: 0 };
  if (event.type === "notice") return { rows: [event.notice, ...rows].slice(0, MAX_ROWS), received };
  const oldestMs = event.lines[0]?.timeMs ?? Infinity;
  const older = rows.findIndex((row) => !("raw" in row) || (row.timeMs ?? -Infinity) <= oldestMs);
  const newer = rows.slice(0, older < 0 ? rows.length : older).filter((row) => "raw" in row);
  const merged = [...event.lines.toReversed(), ...newer];
  if (merged.every(({ timeMs }) => timeMs !== null)) merged.sort((a, b) => Number(b.timeMs) - Number(a.timeMs));
  return { rows: [...merged, ...rows.slice(newer.length)].slice(0, MAX_ROWS), received: received + event.lines.length };
}

export function LiveTab({
  search,
  style,
}: {
  readonly search: SearchSelection;
  readonly style: RowStyle;
}): JSX.Element {
  // The range of the search moves with each refresh of the counts, which must not restart the tail.
  const [{ text, inputs, since }] = useState(search);
  const [feed, setFeed] = useState<Feed>();
  const [paused, setPaused] = useState<Feed>();
  /** A new list starts at the top, with no row open. */
  const [listKey, setListKey] = useState(0);
  const resume = (): void => {
    setPaused(undefined);
    setListKey((key) => key + 1);
  };
  const request = useStream<TailEvent>("explore/tail", { text, inputs, since }, (event) => {
    if (event.type === "following") resume();
    setFeed((before = { rows: [], received: 0 }) => withEvent(before, event));
  });
  useWindowEvent("keydown", (event) => {
    if (event.key !== " " || !(event.target instanceof Element) || !event.target.matches("body, main, .row")) return;
    if (view.peek().anchor !== undefined) return;
    event.preventDefault();
    resume();
  });
  if (feed === undefined || request.phase !== "running") return <Pending request={request} doing="Connecting" />;
  const { rows } = paused ?? feed;
  const onReading = (isReading: boolean): void => setPaused(isReading ? feed : undefined);
  return (
    <>
      <p class="subhead actions">
        <Mark tone={paused === undefined ? "good" : "warn"} />
        <b>{paused === undefined ? "Live" : "Paused"}</b>
        <span class="muted">
          {paused === undefined
            ? "Scroll or open a line to pause."
            : counted(feed.received - paused.received, "new line")}
        </span>
        {paused !== undefined && <LinkButton onClick={resume}>Resume</LinkButton>}
      </p>
      <LineList key={listKey} count={rows.length} itemAt={(index) => rows[index]} {...{ style, onReading }}>
        {rows.length === 0 && <p class="aside">Waiting for a match…</p>}
        {rows.length === MAX_ROWS && <p class="aside">Turn off Live to see older lines.</p>}
      </LineList>
    </>
  );
}

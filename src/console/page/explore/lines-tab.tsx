/** The matches of the search, as a table. Further pages load on demand, and distant ones are dropped. */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { SearchSelection } from "../../../charts/line-selection.js";
import type { Histogram, Line, LinesEvent } from "../../explore/model.js";
import { Button } from "../controls.js";
import { counted, visible } from "../format.js";
import { rangeLabel } from "../time-range.js";
import { isoOf, spanOf } from "../times.js";
import { useStream } from "../use-stream.js";
import { NEWEST_FIRST } from "./columns.js";
import { LineList } from "./line-list.js";
import type { RowStyle } from "./line-row.js";
import { Gap, Pending } from "./parts.js";
import { TableHead } from "./table-tools.js";
import { FIRST_PAGE_LINES, type SearchResult } from "./use-search.js";
import type { Table } from "./use-table.js";
import { gapOf, seriesOf } from "./verdict.js";
import { go, membersOfView, setRange, view } from "./view.js";

/** A page takes several jobs on a cluster, and their cost depends little on its size. */
const PAGE_LINES = 4000;
/** The next page loads when the viewport is this close to it. The distance grows with scrolling, up to half a page. */
const LOOKAHEAD_LINES = 150;
/** The first page and this many on each side of the viewport stay in memory. */
const KEPT_PAGES = 2;
/** In characters. A table scrolls sideways rather than leaving less for the time, the level and the message. */
const MIN_OTHER_WIDTH = 46;
const MAX_NODE_WIDTH = 24;

/** A page that was dropped keeps its size and the cursor after it. */
interface Page extends Pick<LinesEvent, "cursor"> {
  readonly size: number;
  readonly oldestMs: number | null | undefined;
  readonly lines: readonly Line[] | undefined;
}

const pageAt = (index: number): number => Math.floor((index - FIRST_PAGE_LINES) / PAGE_LINES) + 1;
const startOf = (page: number): number => (page === 0 ? 0 : FIRST_PAGE_LINES + (page - 1) * PAGE_LINES);
const pageOf = ({ lines, cursor }: LinesEvent): Page => ({
  lines,
  cursor,
  size: lines.length,
  oldestMs: lines.at(-1)?.timeMs,
});

/** Returns a time from which the histogram has more than a page of lines before `untilMs`. */
function startOfPage(histogram: Histogram, untilMs: number): string | undefined {
  const { startMs, stepMs, levels } = histogram;
  let lines = 0;
  const bucket = seriesOf(histogram, Object.keys(levels))
    .slice(0, Math.floor((untilMs - startMs) / stepMs))
    .findLastIndex((count) => {
      lines += count;
      return lines > PAGE_LINES;
    });
  return bucket > 0 ? isoOf(startMs + bucket * stepMs) : undefined;
}

interface PagedProps {
  readonly search: SearchSelection;
  readonly sort: string;
  readonly first: LinesEvent;
  readonly histogram: Histogram | null | undefined;
  readonly style: RowStyle;
}

function PagedLines({ search, sort, first, histogram, style }: PagedProps): JSX.Element {
  const [pages, setPages] = useState<readonly Page[]>([pageOf(first)]);
  const [wanted, setWanted] = useState<number>();
  const [gap, setGap] = useState("");
  const { cursor, oldestMs } = pages[(wanted ?? 0) - 1] ?? {};
  const near = histogram && oldestMs ? startOfPage(histogram, oldestMs) : undefined;
  const body = cursor ? { ...search, sort, cursor, near, limit: PAGE_LINES, withFields: true } : undefined;
  const request = useStream<LinesEvent>("explore/lines", body, (event) => {
    const loaded = wanted ?? 0;
    const kept = pages.map((page, index) =>
      index === 0 || Math.abs(index - loaded) <= KEPT_PAGES ? page : { ...page, lines: undefined },
    );
    // If the page ends elsewhere than before, the logs have changed, and the later pages no longer follow it.
    setPages([
      ...kept.slice(0, loaded),
      pageOf(event),
      ...(pages[loaded]?.cursor === event.cursor ? kept.slice(loaded + 1) : []),
    ]);
    setGap(gapOf(event.coverage) || gap);
    setWanted(undefined);
  });
  const onRange = (from: number, to: number): void => {
    const lookahead = Math.min(LOOKAHEAD_LINES + from, PAGE_LINES / 2);
    const needed = [from, to, to + lookahead, Math.max(0, from - lookahead)].map(pageAt);
    const missing = needed.find((page) => pages[page]?.lines === undefined && pages[page - 1]?.cursor);
    if (wanted === undefined) setWanted(missing);
  };
  const count = startOf(pages.length - 1) + (pages.at(-1)?.size ?? 0);
  const itemAt = (index: number): Line | undefined => pages[pageAt(index)]?.lines?.[index - startOf(pageAt(index))];
  const isComplete = pages.at(-1)?.cursor === null;
  return (
    <>
      {gap !== "" && <p class="notice is-bad">In further lines, {gap}</p>}
      {request.phase === "failed" && <Pending request={request} doing="" />}
      <LineList {...{ count, itemAt, onRange, style }}>
        <p class="aside">{isComplete ? `End of ${counted(count, "line")}.` : "Loading more lines…"}</p>
      </LineList>
    </>
  );
}

function NoMatch({ result: { relaxations, start, lines } }: { readonly result: SearchResult }): JSX.Element {
  const where = start?.range ? `from ${spanOf(start.range)}` : "in these logs";
  return (
    <div class="empty">
      <h2>No line matches {where}.</h2>
      <p class="muted">{(lines && gapOf(lines.coverage)) || "Every file was searched."}</p>
      {relaxations?.relaxations.map((change) => {
        const label = "term" in change ? `Without ${visible(change.term)}` : rangeLabel(change.since);
        const apply = (): void => ("term" in change ? go({ q: change.text || undefined }) : setRange(change.since));
        return (
          <Button key={label} onClick={apply}>
            {label} <span class="muted">{counted(change.lines, "line")}</span>
          </Button>
        );
      })}
    </div>
  );
}

interface LinesProps {
  readonly result: SearchResult;
  readonly table: Table;
  readonly style: RowStyle;
}

export function LinesTab({ result, table, style: listStyle }: LinesProps): JSX.Element {
  const { search, sort, first, request, columns } = table;
  const { lines } = result;
  if (result.mistake !== undefined && lines === undefined) return <p class="aside">Correct the search to see lines.</p>;
  if (search === undefined || lines === undefined) return <Pending request={result} doing="Searching" />;
  if (lines.lines.length === 0) return <NoMatch result={result} />;
  const histogram = result.isCounted && first === lines ? result.counts?.counts.histogram : undefined;
  const nodes = [...membersOfView().map(({ name }) => name), ...lines.lines.map(({ node }) => node ?? "")];
  const longest = Math.max(...nodes.map((name) => name.length));
  const nodeWidth = longest === 0 ? undefined : Math.min(MAX_NODE_WIDTH, Math.max("node ↓".length, longest + 1));
  const style = { ...listStyle, nodeWidth, columns: view.value.isRaw ? [] : columns };
  const width = style.columns.reduce((sum, column) => sum + column.width + 2, MIN_OTHER_WIDTH + (nodeWidth ?? 0));
  return (
    <div class="table">
      <div class="column" style={{ "--table-width": `${width}ch` }}>
        <TableHead {...{ sort, style }} />
        {first === undefined ? (
          <Pending request={request} doing={sort === NEWEST_FIRST ? "Searching" : "Sorting all matches"} />
        ) : (
          <>
            {first !== lines && <Gap coverage={first.coverage} />}
            <PagedLines key={first} {...{ search, sort, first, histogram, style }} />
          </>
        )}
      </div>
    </div>
  );
}

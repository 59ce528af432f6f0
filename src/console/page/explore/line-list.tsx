/** A list of lines of any length. Only the rows near the viewport are in the document. */

import { elementScroll, observeElementOffset, observeElementRect, Virtualizer } from "@tanstack/virtual-core";
import type { ComponentChildren, JSX } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Line, Notice } from "../../explore/model.js";
import { LinkButton } from "../controls.js";
import { visible } from "../format.js";
import { keyOf, LineDetail, LineRow, type RowStyle } from "./line-row.js";
import { Mark } from "./parts.js";
import { view, zoom } from "./view.js";

const ROW_PIXELS = 24;
const OVERSCAN_ROWS = 12;

interface LineListProps {
  readonly count: number;
  /** Returns undefined for a line that is not loaded. */
  itemAt(index: number): Line | Notice | undefined;
  readonly style: RowStyle;
  /** The row that is highlighted, and starts out in the middle. */
  readonly anchorIndex?: number;
  /** Receives the indexes of the first and the last row in the document. */
  onRange?(first: number, last: number): void;
  /** Called with true when the user scrolls down, focuses or opens a row, and with false when none of that applies. */
  onReading?(isReading: boolean): void;
  /** Follows the last row. */
  readonly children?: ComponentChildren;
}

function useVirtualizer(count: number) {
  const scroller = useRef<HTMLDivElement>(null);
  const [, setFrame] = useState(0);
  const options = {
    count,
    overscan: OVERSCAN_ROWS,
    observeElementRect,
    observeElementOffset,
    scrollToFn: elementScroll,
    getScrollElement: () => scroller.current,
    estimateSize: () => ROW_PIXELS,
    onChange: () => setFrame((frame) => frame + 1),
  };
  const [virtualizer] = useState(() => new Virtualizer<HTMLDivElement, HTMLLIElement>(options));
  virtualizer.setOptions(options);
  // These two methods are the lifecycle that the library defines for framework adapters.
  useLayoutEffect(() => virtualizer._didMount(), []);
  useLayoutEffect(() => virtualizer._willUpdate());
  return { scroller, virtualizer };
}

function NoticeRow({ tone, message, skipped }: Notice): JSX.Element {
  return (
    <p class={`notice is-${tone}`}>
      <Mark tone={tone === "bad" ? "error" : tone} /> {visible(message)}
      {skipped && <LinkButton onClick={() => zoom(skipped)}>Show them</LinkButton>}
    </p>
  );
}

export function LineList(props: LineListProps): JSX.Element {
  const { count, itemAt, style, anchorIndex, onRange, onReading, children } = props;
  const { scroller, virtualizer } = useVirtualizer(count);
  const anchor = anchorIndex === undefined ? undefined : itemAt(anchorIndex);
  const anchorKey = anchor !== undefined && "raw" in anchor ? keyOf(anchor) : undefined;
  const [openKey, setOpenKey] = useState<string>();
  useEffect(() => {
    if (anchorIndex !== undefined && anchorIndex >= 0) virtualizer.scrollToIndex(anchorIndex, { align: "center" });
  }, [anchorIndex]);
  const rows = virtualizer.getVirtualItems();
  const [first = 0, last = 0] = [rows[0]?.index, rows.at(-1)?.index];
  useEffect(() => onRange?.(first, last));
  const [hasFocus, setHasFocus] = useState(false);
  const isReading = openKey !== undefined || hasFocus || (virtualizer.scrollOffset ?? 0) > 0;
  useLayoutEffect(() => onReading?.(isReading), [isReading]);
  const contentOf = (index: number): ComponentChildren => {
    const item = itemAt(index);
    if (item === undefined) return <div class="row muted">Loading…</div>;
    if (!("raw" in item)) return <NoticeRow {...item} />;
    const key = keyOf(item);
    const [isOpen, tabIndex] = [key === openKey, index === (virtualizer.range?.startIndex ?? 0) ? 0 : -1];
    return (
      <div class={key === anchorKey ? "is-anchor" : ""}>
        <LineRow {...{ ...style, line: item, isOpen, tabIndex }} onClick={() => setOpenKey(isOpen ? undefined : key)} />
        {isOpen && <LineDetail line={item} />}
      </div>
    );
  };
  return (
    <div class={`scroller${view.value.wraps ? " wraps" : ""}`} ref={scroller}>
      <div style={{ height: `${virtualizer.getTotalSize()}px` }}>
        <ol
          onFocusIn={() => setHasFocus(true)}
          onFocusOut={({ currentTarget, relatedTarget }) =>
            setHasFocus(relatedTarget instanceof Node && currentTarget.contains(relatedTarget))
          }
          style={{ transform: `translateY(${rows[0]?.start ?? 0}px)` }}
        >
          {rows.map(({ index }) => (
            <li key={index} data-index={index} ref={virtualizer.measureElement}>
              {contentOf(index)}
            </li>
          ))}
        </ol>
      </div>
      {children}
    </div>
  );
}

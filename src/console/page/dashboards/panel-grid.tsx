/** Lays out the panels in twelve columns, reports which are on the screen, and lets the user move and resize them. */

import type { JSX, TargetedPointerEvent } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import type { IdentifiedPanel as Panel } from "../../../analysis/dashboards/panel-ids.js";
import { visible } from "../format.js";
import { MenuItem } from "../popover.js";
import { PanelCard } from "./panel-card.js";
import type { Layout } from "./use-layout.js";
import { type Panels, queryKey } from "./use-panels.js";

const COLUMNS = 12;
const MIN_WIDTH = 2;

const widthOf = ({ width, chart }: Panel): number => width ?? (chart === "stat" ? 3 : 6);

export interface Editing extends Pick<Layout, "change"> {
  edit(panel: Panel): void;
}

interface GridProps {
  readonly panels: readonly Panel[];
  readonly loaded: Panels;
  /** Undefined for an automatic dashboard. */
  readonly editing: Editing | undefined;
  /** Receives the query keys of the panels on the screen. */
  onVisible(keys: ReadonlySet<string>): void;
}

function useVisibility(keys: readonly string[], ids: string, onVisible: GridProps["onVisible"]) {
  const grid = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const cards = [...(grid.current?.children ?? [])];
    const shown = new Set<Element>();
    const observer = new IntersectionObserver((entries) => {
      for (const { target, isIntersecting } of entries) shown[isIntersecting ? "add" : "delete"](target);
      onVisible(new Set(keys.filter((_, index) => shown.has(cards[index] as Element))));
    });
    for (const card of cards) observer.observe(card);
    return () => {
      observer.disconnect();
      onVisible(new Set());
    };
  }, [keys.join(), ids]);
  return grid;
}

const moved = (panels: readonly Panel[], from: number, to: number): readonly Panel[] =>
  panels.toSpliced(from, 1).toSpliced(to, 0, ...panels.slice(from, from + 1));

interface EditsProps extends Pick<GridProps, "panels"> {
  readonly panel: Panel;
  readonly index: number;
  readonly editing: Editing;
}

function Edits({ panels, panel, index, editing }: EditsProps): JSX.Element {
  const width = widthOf(panel);
  const resize = (to: number): void => editing.change(panels.with(index, { ...panel, width: to }));
  return (
    <>
      <hr />
      <MenuItem onClick={() => editing.edit(panel)}>Edit…</MenuItem>
      {index > 0 && <MenuItem onClick={() => editing.change(moved(panels, index, index - 1))}>Move earlier</MenuItem>}
      {index < panels.length - 1 && (
        <MenuItem onClick={() => editing.change(moved(panels, index, index + 1))}>Move later</MenuItem>
      )}
      {width < COLUMNS && (
        <MenuItem onClick={() => resize([3, 4, 6, 8].find((next) => next > width) ?? COLUMNS)}>Wider</MenuItem>
      )}
      {width > 3 && <MenuItem onClick={() => resize([8, 6, 4].find((next) => next < width) ?? 3)}>Narrower</MenuItem>}
      <MenuItem onClick={() => editing.change(panels.toSpliced(index, 1), `Deleted the panel “${panel.title}”.`)}>
        Delete
      </MenuItem>
    </>
  );
}

/** The right edge of a panel. `onResize` receives the width while it is dragged, and `onEnd` whether to keep it. */
function Handle({
  width,
  onResize,
  onEnd,
}: {
  width: number;
  onResize(width: number): void;
  onEnd(keeps: boolean): void;
}): JSX.Element {
  const start = useRef({ x: 0, width, columnPixels: 1 });
  const onPointerDown = ({ currentTarget, clientX, pointerId }: TargetedPointerEvent<HTMLElement>): void => {
    start.current = { x: clientX, width, columnPixels: (currentTarget.closest(".panels")?.clientWidth ?? 1) / COLUMNS };
    currentTarget.setPointerCapture(pointerId);
  };
  const onPointerMove = ({ currentTarget, clientX, pointerId }: TargetedPointerEvent<HTMLElement>): void => {
    const { x, width: before, columnPixels } = start.current;
    const wanted = before + Math.round((clientX - x) / columnPixels);
    if (currentTarget.hasPointerCapture(pointerId)) onResize(Math.max(MIN_WIDTH, Math.min(COLUMNS, wanted)));
  };
  return (
    <div
      class="panel-handle"
      {...{ onPointerDown, onPointerMove }}
      onPointerUp={() => onEnd(true)}
      onPointerCancel={() => onEnd(false)}
    />
  );
}

export function PanelGrid({ panels, loaded, editing, onVisible }: GridProps): JSX.Element {
  const keys = panels.map(queryKey);
  const grid = useVisibility(keys, panels.map(({ id }) => id).join(), onVisible);
  const [resized, setResized] = useState<{ readonly id: string; readonly width: number }>();
  const [drag, setDrag] = useState<{ readonly from: number; readonly to: number }>();
  const cards = panels.map((panel, index) => {
    const key = keys[index] ?? "";
    const result = loaded.results.get(key);
    const isCurrent = panel.text !== undefined || result?.selection === loaded.selection;
    const width = resized?.id === panel.id ? resized.width : widthOf(panel);
    const endResize = (keeps: boolean): void => {
      if (keeps && width !== widthOf(panel)) editing?.change(panels.with(index, { ...panel, width }));
      setResized(undefined);
    };
    const onDragOver = (event: DragEvent): void => {
      if (drag === undefined) return;
      event.preventDefault();
      if (drag.to !== index) setDrag({ ...drag, to: index });
    };
    const onDrop = (): void => {
      if (drag !== undefined && drag.from !== index) editing?.change(moved(panels, drag.from, index));
    };
    const isTarget = drag?.to === index && drag.from !== index;
    return (
      <section
        key={panel.id}
        class={`card panel column is-${panel.chart ?? "chart"}${isTarget ? " is-target" : ""}`}
        style={{ "--width": width }}
        aria-label={visible(panel.title)}
        aria-busy={!isCurrent}
        {...{ onDragOver, onDrop }}
        onDragEnd={() => setDrag(undefined)}
      >
        <PanelCard
          {...{ panel, result }}
          markers={loaded.markers}
          edits={editing && <Edits {...{ panels, panel, index, editing }} />}
          onDragStart={editing && (() => setDrag({ from: index, to: index }))}
          onRetry={loaded.refresh}
        />
        {editing && (
          <Handle width={width} onResize={(to) => setResized({ id: panel.id, width: to })} onEnd={endResize} />
        )}
      </section>
    );
  });
  return (
    <div class="panels" ref={grid}>
      {cards}
    </div>
  );
}

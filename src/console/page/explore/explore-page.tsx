/** The Explore page: verdict, search, histogram, facets and tabs. See docs/console.md#explore. */

import type { JSX } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Incident } from "../../../analysis/series/why-model.js";
import type { SearchSelection } from "../../../charts/line-selection.js";
import { PrimaryButton } from "../controls.js";
import { useWindowEvent } from "../effects.js";
import { visible } from "../format.js";
import { setParams } from "../location.js";
import { isLong } from "../times.js";
import { Around } from "./around.js";
import { ChartTab } from "./chart-tab.js";
import { Facets, fileNamer } from "./facets.js";
import { IncidentCards } from "./incident-cards.js";
import { onShortcut } from "./keys.js";
import { keyOf, type RowStyle } from "./line-row.js";
import { LinesTab } from "./lines-tab.js";
import { LiveTab } from "./live-tab.js";
import { type Narrowing, NarrowingBar, narrowingOf } from "./narrowing.js";
import { Choice, Mark, Pending } from "./parts.js";
import { PatternsTab } from "./patterns-tab.js";
import { SearchBar } from "./search-bar.js";
import { Share, type ShareProps } from "./share.js";
import { ColumnsMenu, DownloadMenu } from "./table-tools.js";
import { Timeline } from "./timeline.js";
import { useDatedLines } from "./use-dated-lines.js";
import { incidentKey, intervalIn, useIncidents } from "./use-incidents.js";
import { type SearchResult, useSearch } from "./use-search.js";
import { type Table, useTable } from "./use-table.js";
import { extentOf, type Spike, spikesOf, verdictOf } from "./verdict.js";
import { askedInterval, openTab, TABS, type Tab, view } from "./view.js";
import { incidentQuestion, type WhyQuestion, WhyTab, whyQuestionOf } from "./why-tab.js";

interface TabsProps {
  readonly table: Table;
  readonly showsFacets: boolean;
  onFacets(): void;
}

function Tabs({ table, showsFacets, onFacets }: TabsProps): JSX.Element {
  const { tab, isRaw, wraps, isLive } = view.value;
  const set = (name: string, isOn: boolean): void => setParams({ [name]: isOn ? "1" : undefined }, { replace: true });
  return (
    <div class="tabs inline">
      {(Object.keys(TABS) as Tab[]).map((key) => (
        <button type="button" class="tab" key={key} aria-current={key === tab} onClick={() => openTab(key)}>
          {TABS[key]}
        </button>
      ))}
      <span class="grow" />
      <span class="keys muted wide-only">
        <kbd>j</kbd> <kbd>k</kbd> move <kbd>Esc</kbd> back <kbd>L</kbd> live
      </span>
      {tab === "lines" && (
        <>
          <span class="wide-only">
            <Choice
              label="Form"
              options={{ table: "Table", raw: "Raw" }}
              value={isRaw ? "raw" : "table"}
              onChange={(form) => set("raw", form === "raw")}
            />
          </span>
          <button type="button" class="btn quiet wide-only" aria-pressed={wraps} onClick={() => set("wrap", !wraps)}>
            Wrap
          </button>
          {!isLive && !isRaw && <ColumnsMenu table={table} />}
          {!isLive && <DownloadMenu table={table} />}
        </>
      )}
      <button
        type="button"
        class="btn narrow-only"
        aria-expanded={showsFacets}
        aria-controls="facets"
        onClick={onFacets}
      >
        Fields
      </button>
    </div>
  );
}

interface PanesProps extends ShareProps {
  readonly spikes: readonly Spike[];
  readonly narrowing: Narrowing | undefined;
  nameOfFile(file: string): string;
}

/** A cluster lists no paths, and with Live on the search returns no lines. */
function filesOf({ start, lines, counts }: SearchResult): readonly string[] {
  if (start?.paths.length) return start.paths;
  if (lines !== undefined) return lines.lines.map(({ file }) => file);
  return counts?.counts.facets.find(({ column }) => column === "_file")?.values.map(({ value }) => value) ?? [];
}

/** The tab stays in place under the lines around a record, so that Esc returns to the same row. */
function Panes({ result, spikes, question, table, narrowing, nameOfFile }: PanesProps): JSX.Element {
  const { tab, isLive, anchor, trace } = view.value;
  const { search, start, counts } = result;
  const range = start?.range ?? (counts?.counts.histogram ? extentOf(counts.counts.histogram) : undefined);
  const style: RowStyle = { nameOfFile, showsDays: range !== undefined && isLong(range) };
  const opener = useRef<HTMLElement>(undefined);
  useLayoutEffect(() => {
    if (anchor === undefined) opener.current?.focus({ preventScroll: true });
  }, [anchor === undefined]);
  // The previous search's lines must not stay under the text of one that failed or was stopped.
  const hasNoResult = !result.isCurrent && (result.phase === "failed" || result.phase === "stopped");
  const content = (): JSX.Element => {
    if (isLive && result.isCurrent && search !== undefined) return <LiveTab key={result.key} {...{ search, style }} />;
    if (hasNoResult) return <Pending request={result} doing="" />;
    if (tab === "lines" || result.mistake !== undefined) return <LinesTab {...{ result, table, style }} />;
    if (tab === "patterns" && table.search !== undefined)
      return <PatternsTab search={table.search} narrowing={narrowing} />;
    if (tab === "chart") return <ChartTab {...{ result, table }} />;
    if (question === undefined && result.isCounted) return <p class="aside">Comparing…</p>;
    return question ? (
      <WhyTab {...{ question, spikes, range, style }} />
    ) : (
      <Pending request={result} doing="Counting" />
    );
  };
  const onFocusIn = ({ target }: FocusEvent): void => {
    if (target instanceof HTMLElement)
      opener.current = target.closest("li")?.querySelector<HTMLElement>(".row") ?? target;
  };
  return (
    <div class="panes">
      <div
        class={`pane column${result.isCurrent ? "" : " is-stale"}`}
        inert={anchor !== undefined}
        onFocusIn={onFocusIn}
      >
        {content()}
      </div>
      {anchor !== undefined && <Around key={keyOf(anchor) + trace} {...{ anchor, style }} paths={start?.paths ?? []} />}
    </div>
  );
}

function hasOwnQuestion(): boolean {
  const { incident, focus, baseline, selection } = view.value;
  return ((incident === undefined ? askedInterval() : selection) ?? focus ?? baseline) !== undefined;
}

/** Returns the selected incident, or else the first, unless the user has asked another question. */
function incidentToExplain(incidents: readonly Incident[]): Incident | undefined {
  if (hasOwnQuestion()) return undefined;
  return incidents.find((incident) => incidentKey(incident) === view.value.incident) ?? incidents[0];
}

export function ExplorePage(): JSX.Element {
  const result = useSearch();
  useDatedLines(result);
  const { tab } = view.value;
  const [showsFacets, setShowsFacets] = useState(false);
  useWindowEvent("keydown", onShortcut);
  const rises = useMemo(() => spikesOf(result), [result.counts, result.isCounted]);
  const incidents = useIncidents(result, rises.at(-1)?.focus === "warn");
  // The histogram counts lines in a part of the logs, so the analysis overrules it.
  const isOverruled = incidents.check === "done" && !incidents.list.some(({ kind }) => kind === "errors");
  const spikes = rises.filter(({ focus }) => focus !== "error" || !isOverruled);
  const { tone, title, detail, invitesWhy } = verdictOf(result, incidents);
  const { search, isCounted, counts } = result;
  const range = counts?.counts.histogram ? extentOf(counts.counts.histogram) : undefined;
  const incident = incidentToExplain(incidents.list);
  const ask = (fixed: SearchSelection): WhyQuestion =>
    incident && range
      ? incidentQuestion(fixed, incident, intervalIn(range, incident))
      : whyQuestionOf(fixed, spikes, counts?.counts.levels);
  const awaitsIncidents =
    incidents.check === "running" && search?.text === "" && result.start?.hasTimes && !hasOwnQuestion();
  const question = tab === "why" && !awaitsIncidents && isCounted && search !== undefined ? ask(search) : undefined;
  const selected = incidents.list.find((one) => incidentKey(one) === view.value.incident);
  const narrowing = selected && search && range && narrowingOf(selected, search, result.start?.range ?? range);
  const nameOfFile = useMemo(() => fileNamer(filesOf(result)), [result.start, result.lines, counts]);
  const table = useTable(result, narrowing, nameOfFile);
  const isList = tab !== "why";
  const marked = question === undefined ? selected && range && intervalIn(range, selected) : question.interval;
  return (
    <div class={`explore${showsFacets ? " shows-facets" : ""}`} data-phase={result.phase}>
      <div class="headline actions" aria-live="polite">
        <h1>
          <Mark tone={tone} />
          <span class="clip">{visible(title)}</span>
        </h1>
        <p class="muted">{visible(detail)}</p>
        {invitesWhy === true && tab !== "why" && (
          <PrimaryButton onClick={() => openTab("why")}>See what’s different</PrimaryButton>
        )}
      </div>
      <Share {...{ result, question, table }} />
      <div class="finder">
        {range !== undefined && incidents.list.length > 1 && (
          <IncidentCards
            incidents={incidents.list}
            selected={question === undefined ? selected : question.incident}
            range={range}
          />
        )}
        <SearchBar result={result} />
      </div>
      <Timeline result={result} incidents={incidents.list} selection={marked} />
      <Facets result={result} />
      <section class="card results column" aria-label="Results">
        <Tabs table={table} showsFacets={showsFacets} onFacets={() => setShowsFacets(!showsFacets)} />
        {isList && narrowing !== undefined && <NarrowingBar narrowing={narrowing} total={table.first?.total} />}
        {isList && selected?.search === null && (
          <p class="notice">No search selects the lines of this incident, so all lines are shown.</p>
        )}
        <Panes {...{ result, spikes, question, table, narrowing, nameOfFile }} />
      </section>
    </div>
  );
}

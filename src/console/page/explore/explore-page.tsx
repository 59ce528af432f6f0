/** The Explore page: verdict, search, histogram, facets and tabs. See docs/explore.md. */

import type { JSX } from "preact";
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Incident } from "../../../analysis/why/why-model.js";
import { visible } from "../format.js";
import { setParams } from "../location.js";
import { isLong } from "../times.js";
import { Around } from "./around.js";
import { Facets, fileNamer } from "./facets.js";
import { IncidentCards } from "./incident-cards.js";
import { onShortcut } from "./keys.js";
import { keyOf, type RowStyle } from "./line-row.js";
import { LinesTab } from "./lines-tab.js";
import { LiveTab } from "./live-tab.js";
import { Mark, Pending } from "./parts.js";
import { PatternsTab } from "./patterns-tab.js";
import { SearchBar } from "./search-bar.js";
import { Share } from "./share.js";
import { Timeline } from "./timeline.js";
import { incidentKey, intervalIn, useIncidents } from "./use-incidents.js";
import { type FixedSearch, type SearchResult, useSearch } from "./use-search.js";
import { extentOf, type Spike, spikesOf, verdictOf } from "./verdict.js";
import { openTab, TABS, type Tab, view } from "./view.js";
import { incidentQuestion, type WhyQuestion, WhyTab, whyQuestionOf } from "./why-tab.js";

function Tabs({ showsFacets, onFacets }: { readonly showsFacets: boolean; onFacets(): void }): JSX.Element {
  const { tab, isRaw, wraps } = view.value;
  const toggle = (label: string, name: string, isOn: boolean): JSX.Element => (
    <button
      type="button"
      class="btn quiet wide-only"
      aria-pressed={isOn}
      onClick={() => setParams({ [name]: isOn ? undefined : "1" }, { replace: true })}
    >
      {label}
    </button>
  );
  return (
    <div class="tabs">
      {(Object.keys(TABS) as Tab[]).map((key) => (
        <button type="button" class="tab" key={key} aria-current={key === tab} onClick={() => openTab(key)}>
          {TABS[key]}
        </button>
      ))}
      <span class="grow" />
      <span class="keys muted wide-only">
        <kbd>j</kbd> <kbd>k</kbd> move <kbd>Esc</kbd> back <kbd>L</kbd> live
      </span>
      {tab === "lines" && [toggle("Wrap", "wrap", wraps), toggle("Raw", "raw", isRaw)]}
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

interface PanesProps {
  readonly result: SearchResult;
  readonly spikes: readonly Spike[];
  readonly question: WhyQuestion | undefined;
}

/** A cluster lists no paths, and with Live on the search returns no lines. */
function filesOf({ start, lines, counts }: SearchResult): readonly string[] {
  if (start?.paths.length) return start.paths;
  if (lines !== undefined) return lines.lines.map(({ file }) => file);
  return counts?.counts.facets.find(({ column }) => column === "_file")?.values.map(({ value }) => value) ?? [];
}

/** The tab stays in place under the lines around a record, so that Esc returns to the same row. */
function Panes({ result, spikes, question }: PanesProps): JSX.Element {
  const { tab, isLive, anchor, trace } = view.value;
  const { search, start, counts, lines } = result;
  const range = start?.range ?? (counts?.counts.histogram ? extentOf(counts.counts.histogram) : undefined);
  const nameOfFile = useMemo(() => fileNamer(filesOf(result)), [start, lines, counts]);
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
    if (tab === "lines" || result.mistake !== undefined) return <LinesTab result={result} style={style} />;
    if (tab === "patterns" && search !== undefined) return <PatternsTab search={search} />;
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
      <div class={`pane${result.isCurrent ? "" : " is-stale"}`} inert={anchor !== undefined} onFocusIn={onFocusIn}>
        {content()}
      </div>
      {anchor !== undefined && <Around key={keyOf(anchor) + trace} anchor={anchor} style={style} />}
    </div>
  );
}

/** Returns the selected incident, or else the first, unless the user or the histogram has a better question. */
function incidentToExplain(incidents: readonly Incident[], [spike]: readonly Spike[]): Incident | undefined {
  const { incident: key, selection, focus, baseline } = view.value;
  if ((selection ?? focus ?? baseline) !== undefined) return undefined;
  const isOnlySpike = spike?.focus === "error" && incidents.filter(({ end }) => end === null).length < 2;
  return incidents.find((incident) => incidentKey(incident) === key) ?? (isOnlySpike ? undefined : incidents[0]);
}

export function ExplorePage(): JSX.Element {
  const result = useSearch();
  const { tab } = view.value;
  const [showsFacets, setShowsFacets] = useState(false);
  useEffect(() => {
    addEventListener("keydown", onShortcut);
    return () => removeEventListener("keydown", onShortcut);
  }, []);
  const spikes = useMemo(() => spikesOf(result), [result.counts, result.isCounted]);
  const incidents = useIncidents(result);
  const { tone, title, detail, invitesWhy } = verdictOf(result, spikes, incidents);
  const { search, isCounted, counts } = result;
  const range = counts?.counts.histogram ? extentOf(counts.counts.histogram) : undefined;
  const incident = incidentToExplain(incidents.list, spikes);
  const ask = (fixed: FixedSearch): WhyQuestion =>
    incident && range ? incidentQuestion(fixed, incident, intervalIn(range, incident)) : whyQuestionOf(fixed, spikes);
  const question = tab === "why" && isCounted && search !== undefined ? ask(search) : undefined;
  return (
    <div class={`explore${showsFacets ? " shows-facets" : ""}`} data-phase={result.phase}>
      <div class="headline" aria-live="polite">
        <h1>
          <Mark tone={tone} />
          <span class="clip">{visible(title)}</span>
        </h1>
        <p class="muted">{visible(detail)}</p>
        {invitesWhy === true && tab !== "why" && (
          <button type="button" class="btn primary" onClick={() => openTab("why")}>
            See what’s different
          </button>
        )}
      </div>
      <Share result={result} question={question} />
      <div class="finder">
        {range !== undefined && incidents.list.length > 1 && (
          <IncidentCards incidents={incidents.list} selected={question?.incident} range={range} />
        )}
        <SearchBar result={result} />
      </div>
      <Timeline result={result} selection={question?.interval} />
      <Facets result={result} />
      <section class="card results" aria-label="Results">
        <Tabs showsFacets={showsFacets} onFacets={() => setShowsFacets(!showsFacets)} />
        <Panes {...{ result, spikes, question }} />
      </section>
    </div>
  );
}

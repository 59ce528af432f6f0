/** The card with the counts by level, the histogram, and what the search has read. */

import type { JSX } from "preact";
import type { Incident } from "../../../analysis/series/why-model.js";
import { omittedNodes } from "../../../analysis/shortfall.js";
import { nameList } from "../../../base/name-list.js";
import type { CountsEvent, Interval } from "../../explore/model.js";
import { LinkButton } from "../controls.js";
import { bytes, counted, duration, numberOf, visible } from "../format.js";
import { setParams } from "../location.js";
import { MoreNotes } from "../parts.js";
import { Popover } from "../popover.js";
import { switchZone } from "../time-range.js";
import { clockOf, dayOf, stampOf, zoneName } from "../times.js";
import { HistogramView, LEVELS, levelName } from "./histogram.js";
import { isMachine } from "./incident-text.js";
import { Mark } from "./parts.js";
import { useDurations } from "./use-durations.js";
import type { SearchResult } from "./use-search.js";
import { extentOf, gapOf } from "./verdict.js";
import { go, intervalText, membersOfView, unzoom, view, zoom } from "./view.js";

const nodesOfView = (): readonly string[] =>
  membersOfView()
    .map(({ name }) => name)
    .sort();

interface Silence {
  readonly name: string;
  readonly ms: number;
}

const MAX_SILENCES = 3;

function CoverageDetails({ counts, coverage }: CountsEvent): JSX.Element {
  const facet = counts.facets.find(({ column }) => column === "_node");
  const matchesOf = (node: string): string => {
    const lines = facet?.values.find(({ value }) => value === node)?.lines;
    if (coverage.absentNodes.includes(node)) return `is down; ${counted(lines ?? 0, "line")} from its kept logs`;
    return lines === undefined ? "up" : counted(lines, "line");
  };
  return (
    <ul>
      {nodesOfView().map((node) => (
        <li key={node}>
          <Mark tone={coverage.absentNodes.includes(node) ? "error" : "good"} />
          <b>{node}</b> {omittedNodes(coverage).includes(node) ? "does not respond" : matchesOf(node)}
        </li>
      ))}
      {coverage.missing.length > 0 && !coverage.lacksOnlyLater && (
        <li>Missing: {visible(nameList(coverage.missing))}</li>
      )}
      <li class="muted">Old data is skipped on the assumption that each file is in time order.</li>
    </ul>
  );
}

function noteOnEnd(endMs: number): string {
  const newest = `the newest line, at ${stampOf(endMs).slice(0, 19)}.`;
  return endMs > Date.now()
    ? `Some timestamps are in the future, so the range extends to ${newest}`
    : `The range counts back from ${newest}`;
}

type CoverageProps = Pick<TimelineProps, "result"> & { readonly silences: readonly Silence[] };

function CoverageLine({ result, silences }: CoverageProps): JSX.Element {
  const { counts, start, progress, phase, isCounted } = result;
  if (counts === undefined || !isCounted) {
    const read = progress === undefined ? "" : `: ${bytes(progress.doneBytes)} of ${bytes(progress.totalBytes)}`;
    const isRunning = phase === "running";
    return (
      <div class="coverage actions">
        {isRunning && progress && (
          <i class="progress" style={{ width: `${(100 * progress.doneBytes) / progress.totalBytes}%` }} />
        )}
        <Mark tone={isRunning ? "busy" : "warn"} />
        <b>{isRunning ? `Reading${read}` : "Not counted"}</b>
        <LinkButton onClick={isRunning ? result.stop : result.repeat}>{isRunning ? "Stop" : "Search again"}</LinkButton>
      </div>
    );
  }
  const { absentNodes, skippedBytes, noteLines } = counts.coverage;
  const nodes = nodesOfView();
  const present = nodes.filter((node) => !absentNodes.includes(node)).length;
  const who =
    nodes.length === 0 ? counted(start?.paths.length ?? 0, "file") : `${present} of ${counted(nodes.length, "node")}`;
  const hasGap = gapOf(counts.coverage) !== "";
  const omitted = absentNodes.length > 0 ? omittedNodes(counts.coverage) : counts.coverage.missing;
  const without = omitted.length > 0 ? `, without ${nameList(omitted)}` : "";
  const skipped = skippedBytes > 0 ? `, ${bytes(skippedBytes)} skipped by time` : "";
  const label = (
    <>
      <Mark tone={hasGap ? "error" : "good"} />
      <span>
        <b class={hasGap ? "bad" : ""}>{visible(who + without)}</b>
        {`${skipped}, ${bytes(counts.coverage.bytes)} read, ${duration(counts.elapsedMs)}`}
      </span>
    </>
  );
  const end = start?.logsEndMs ?? undefined;
  const endNote = end === undefined ? [] : [noteOnEnd(end)];
  return (
    <div class="coverage actions">
      <Popover class="summary inline" label={label}>
        <CoverageDetails {...counts} />
      </Popover>
      {silences.slice(0, MAX_SILENCES).map(({ name, ms }) => (
        <p key={name} class="summary inline">
          <Mark tone="error" />
          <span>
            <b>{visible(name)}</b> silent since {clockOf(ms).slice(0, 5)}
          </span>
        </p>
      ))}
      {[...endNote, ...noteLines.shown].map((note) => (
        <p key={note}>
          <Mark tone="warn" /> {visible(note)}
        </p>
      ))}
      <MoreNotes notes={noteLines.more.map(visible)} />
    </div>
  );
}

interface TimelineProps {
  readonly result: SearchResult;
  readonly incidents: readonly Incident[];
  readonly selection: Interval | undefined;
}

export function Timeline({ result, incidents, selection }: TimelineProps): JSX.Element {
  const { tab, unzoomed, showsDurations } = view.value;
  const durations = useDurations(result, incidents);
  const silences = incidents
    .filter((incident) => incident.kind === "silent" && incident.end === null && isMachine(incident))
    .map(({ scope, onset }) => ({ name: scope[0]?.value ?? "", ms: Date.parse(onset) }));
  const counts = result.counts?.counts;
  const histogram = counts?.histogram ?? undefined;
  const onSelect = (chosen: Interval): void => {
    const { sinceMs = chosen.sinceMs, untilMs = chosen.untilMs } = result.start?.range ?? {};
    const interval = { sinceMs: Math.max(sinceMs, chosen.sinceMs), untilMs: Math.min(untilMs, chosen.untilMs) };
    if (tab === "why") go({ select: intervalText(interval), focus: undefined });
    else zoom(interval);
  };
  const days = histogram && [...new Set([histogram.startMs, extentOf(histogram).untilMs - 1].map(dayOf))];
  return (
    <section
      class={`card timeline caption${result.counts?.key === result.key && result.isCurrent ? "" : " is-stale"}`}
      aria-label="Counts"
    >
      <div class="legend actions">
        <b class="total">
          {counts && `${counted(counts.lines, "line")}${counts.partialSinceMs === undefined ? "" : " so far"}`}
        </b>
        {LEVELS.filter((level) => counts?.levels[level] !== undefined).map((level) => (
          <span key={level} data-level={level}>
            <Mark tone={level} /> {numberOf(counts?.levels[level] ?? 0)} {levelName(level)}
          </span>
        ))}
        <span class="grow" />
        {unzoomed !== undefined && <LinkButton onClick={() => unzoom()}>Zoom out</LinkButton>}
        {durations !== undefined && (
          <label
            class="inline wide-only"
            title={durations.withoutErrors ? "Without the requests that failed" : undefined}
          >
            <input
              type="checkbox"
              checked={showsDurations}
              onChange={() => setParams({ durations: showsDurations ? "0" : undefined }, { replace: true })}
            />
            Response time from <code>{visible(durations.field)}</code>
          </label>
        )}
        {histogram && <span class="wide-only">{tab === "why" ? "Drag to select a spike" : "Drag to zoom"}</span>}
        <button type="button" title="Switch between UTC and local time" onClick={() => switchZone(result.start?.range)}>
          {days && `${days.join(" to ")}, `}
          {zoneName()}
        </button>
      </div>
      {counts && histogram && (
        <HistogramView
          {...{ counts, histogram, selection, onSelect }}
          durations={showsDurations ? durations : undefined}
          silence={silences[0]}
        />
      )}
      {counts === undefined && <div class="histogram" />}
      <CoverageLine {...{ result, silences }} />
    </section>
  );
}

/** What's different: the values and patterns that set a spike apart, and what was logged just before it. */

import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { isOfVictim, stepName } from "../../../analysis/causes/story-text.js";
import { IS_ERROR } from "../../../analysis/error-conditions.js";
import { findingLabel } from "../../../analysis/patterns/pattern-text.js";
import { percentText } from "../../../analysis/series/phrases.js";
import type {
  Baseline,
  Explanation,
  Finding,
  Incident,
  PatternFinding,
  Story,
} from "../../../analysis/series/why-model.js";
import { HOUR_MS, MINUTE_MS } from "../../../base/time-units.js";
import type { SearchSelection } from "../../../charts/line-selection.js";
import { parseSearch } from "../../../engine/front/search.js";
import type { WhyEvent } from "../../explore/analysis-routes.js";
import type { Counts, Interval } from "../../explore/model.js";
import { Button, LinkButton, PrimaryButton } from "../controls.js";
import { counted, visible } from "../format.js";
import { clockOf, isoOf, spanOf, zoneOption } from "../times.js";
import { useAnswer } from "../use-stream.js";
import { ChainSteps } from "./chain-steps.js";
import { LEVELS } from "./histogram.js";
import { keysOf, LineRow, newLines, type RowStyle } from "./line-row.js";
import { Choice, FilterButtons, Gap, Mark, Marked, Pending, Template } from "./parts.js";
import { onsetMsOf } from "./use-incidents.js";
import type { Spike } from "./verdict.js";
import {
  askedInterval,
  BASELINES,
  FOCUSES,
  type Focus,
  go,
  intervalText,
  narrowed,
  openAround,
  openStep,
  view,
  zoom,
} from "./view.js";

const FOCUS_TERMS = { error: ["level:>=error"], warn: ["level:warn"], all: [] } as const;
const NOUNS = { error: "error", warn: "warning", all: "line" } as const;
const SHOWN_DIFFERENCES = 6;
const LOOK_BACK_MS = 6 * HOUR_MS;

export interface WhyQuestion {
  readonly focus: Focus;
  /** Undefined if there is neither a selection nor a spike. */
  readonly interval: Interval | undefined;
  /** Set if the answer is an incident that the page already has. */
  readonly incident?: Incident;
  /** The keys are also the names of the options of `logmr why`, except for `text` and `inputs`. */
  readonly body: Readonly<Record<"text" | "since" | "until" | "from" | "to" | "baseline" | "tz", string | undefined>> &
    Pick<SearchSelection, "inputs">;
}

/** A selection or a zoom overrides the spike that the histogram shows. `levels` has the lines of the view by level. */
export function whyQuestionOf(
  { text, inputs, since, until }: SearchSelection,
  spikes: readonly Spike[],
  levels: Counts["levels"] = {},
): WhyQuestion {
  const [{ baseline }, selection] = [view.value, askedInterval()];
  const spike = spikes.find(
    ({ interval }) => !selection || (interval.sinceMs < selection.untilMs && selection.sinceMs < interval.untilMs),
  );
  const interval = selection ?? spike?.interval;
  // A zoomed histogram has no earlier time, against which its errors would show as a spike.
  const isZoomOnErrors = view.value.selection === undefined && (levels["error"] ?? levels["fatal"]) !== undefined;
  const focus = view.value.focus ?? spike?.focus ?? (selection === undefined || isZoomOnErrors ? "error" : "all");
  const body = {
    inputs,
    until,
    baseline,
    tz: zoneOption(),
    text: text === "" && focus === "error" ? undefined : narrowed(...FOCUS_TERMS[focus]),
    // If the histogram shows no rise, it may have begun earlier. A given interval has its own baseline.
    since: interval === undefined && since !== undefined ? isoOf(Date.parse(since) - LOOK_BACK_MS) : undefined,
    from: interval && isoOf(interval.sinceMs),
    to: interval && isoOf(interval.untilMs),
  };
  return { focus, interval, body };
}

/** Asks about an incident, whose part of the range is `interval`. Its command lists all incidents. */
export function incidentQuestion(
  { inputs, until }: SearchSelection,
  incident: Incident,
  interval: Interval,
): WhyQuestion {
  const since = isoOf(Date.parse(incident.onset) - LOOK_BACK_MS);
  const tz = zoneOption();
  const body = { inputs, since, until, tz, text: undefined, from: undefined, to: undefined, baseline: undefined };
  return { focus: incident.kind === "errors" ? "error" : "all", interval, incident, body };
}

const minuteOf = (time: string): string => clockOf(Date.parse(time)).slice(0, 5);

type Result = Explanation & Partial<Story>;

/** Omits the values that only name a service to which the incident spread. */
const ownFindings = ({ findings, chain = [], evidence = null }: Result): readonly Finding[] =>
  findings.filter((finding) => !isOfVictim(finding, { chain, evidence, change: null }));

/** Emphasizes the origin and the values that set the incident apart. The first sentence has a line of its own. */
function Summary({ result }: { readonly result: Result }): JSX.Element {
  const [first = "", ...others] = result.summary;
  const values = ownFindings(result).map(({ field, value }) => `${field} ${value}`);
  const origin = result.evidence ? result.chain?.[0] : undefined;
  return (
    <>
      <Marked text={first} marks={origin === undefined ? values : [` ${stepName(origin)},`]} />{" "}
      <small>
        <Marked text={others.join(" ")} marks={values} />
      </small>
    </>
  );
}

function Difference({
  finding,
  isOrigin,
}: {
  readonly finding: Finding | PatternFinding;
  readonly isOrigin: boolean;
}): JSX.Element {
  const { share, baselineShare, firstSeen } = finding;
  const isField = "field" in finding;
  const against = isField ? BASELINES[finding.baseline] : BASELINES.before;
  return (
    <li class="difference">
      <span class="muted clip">{isField ? visible(finding.field) : "pattern"}</span>
      <span class="what inline">
        <span class="mono">{isField ? visible(finding.value) : <Template pattern={findingLabel(finding)} />}</span>
        {isOrigin && <span class="pill">origin</span>}
        {firstSeen !== null && <span class="pill">new since {minuteOf(firstSeen)}</span>}
      </span>
      {isOrigin && share <= baselineShare ? (
        <span class="muted">visible only in its callers</span>
      ) : (
        <span class="pair">
          <i class="selected" style={{ width: `${100 * share}%` }} />
          <b>{percentText(share)}</b>
          <i style={{ width: `${100 * baselineShare}%` }} />
          <span class="muted" title={`Baseline: ${against}`}>
            <span class="sr">{against}: </span>
            {percentText(baselineShare)}
          </span>
        </span>
      )}
      {isField && <FilterButtons term={finding.search} label={visible(`${finding.field} ${finding.value}`)} />}
    </li>
  );
}

function Differences({ result, focus }: { readonly result: Result; readonly focus: Focus }): JSX.Element | null {
  const [showsAll, setShowsAll] = useState(false);
  const { window, findings, patterns, notDifferent } = result;
  if (window === null) return null;
  const gapOf = ({ share, baselineShare }: Finding | PatternFinding): number => share - baselineShare;
  const origin = result.evidence ? findings[0] : undefined;
  const all = [...findings, ...patterns.filter((one) => gapOf(one) > 0)].sort(
    (left, right) => Number(right === origin) - Number(left === origin) || gapOf(right) - gapOf(left),
  );
  const shown = showsAll ? all : all.slice(0, SHOWN_DIFFERENCES);
  const span = spanOf({ sinceMs: Date.parse(window.from), untilMs: Date.parse(window.until) });
  return (
    <>
      <h3>
        <span class="grow">What sets them apart</span>
        <small>
          <i class="selected" /> {counted(window.matches, NOUNS[focus])}, {span}
        </small>
        <small>
          <i /> baseline
        </small>
      </h3>
      <ul>
        {shown.map((finding, index) => (
          <Difference key={index} finding={finding} isOrigin={finding === origin} />
        ))}
      </ul>
      <p class="remarks actions">
        {shown.length < all.length && (
          <LinkButton onClick={() => setShowsAll(true)}>{all.length - shown.length} more</LinkButton>
        )}
        {notDifferent.length > 0 && (
          <span>{[<b key="label">Not different: </b>, visible(notDifferent.join(", "))]}</span>
        )}
      </p>
    </>
  );
}

function JustBefore({ result, style }: { readonly result: Explanation; readonly style: RowStyle }): JSX.Element | null {
  if (result.justBefore.length === 0) return null;
  return (
    <>
      <h3>
        Just before <small>messages that first appeared shortly before</small>
      </h3>
      {result.justBefore.map((record, index) => {
        const line = {
          ...record,
          timeMs: Date.parse(record.time),
          details: "",
          folded: 0,
          raw: record.message,
          marks: [],
        };
        return <LineRow key={index} {...style} line={line} onClick={() => openAround(line)} />;
      })}
    </>
  );
}

/** The lines of a spike: their name in the plural, and the terms that narrow the search to them. */
interface Lines {
  readonly noun: string;
  readonly terms: readonly string[];
  /** The time of the first one. It may precede the window that was compared, which starts with a whole bucket. */
  readonly onsetMs?: number;
}

function linesOf(incident: Incident | undefined, focus: Focus | undefined): Lines | undefined {
  if (incident === undefined) return focus && { noun: `${NOUNS[focus]}s`, terms: FOCUS_TERMS[focus] };
  if (incident.search === null) return undefined;
  const terms = parseSearch(incident.search).terms.map(({ text }) => text);
  return { noun: incident.kind === "slow" ? "requests" : "errors", terms, onsetMs: onsetMsOf(incident) };
}

/** The buttons for the next step: the likeliest cause of the spike, and its lines. */
function NextSteps({ result, lines }: { readonly result: Result; readonly lines: Lines | undefined }): JSX.Element {
  const severity = (level: string | null): number => Math.min(LEVELS.indexOf(level ?? "none"), LEVELS.indexOf("info"));
  const [severest] = result.justBefore.toSorted((left, right) => severity(left.level) - severity(right.level));
  const clue = result.change ?? result.chain?.[0] ?? severest;
  const { window } = result;
  const showLines = (from: string, until: string): void =>
    zoom(
      { sinceMs: Math.min(Date.parse(from), lines?.onsetMs ?? Number.POSITIVE_INFINITY), untilMs: Date.parse(until) },
      { q: narrowed(...(lines?.terms ?? [])), tab: undefined },
    );
  return (
    <>
      {clue !== undefined && (
        <PrimaryButton onClick={() => openStep(clue)}>
          Show {clue.node ?? "the lines"} at {minuteOf(clue.time)}
        </PrimaryButton>
      )}
      {window !== null && lines !== undefined && (
        <Button onClick={() => showLines(window.from, window.until)}>Show these {lines.noun}</Button>
      )}
    </>
  );
}

interface WhyProps {
  readonly question: WhyQuestion;
  readonly spikes: readonly Spike[];
  readonly range: Interval | undefined;
  readonly style: RowStyle;
}

export function WhyTab({ question: { focus, interval, incident, body }, spikes, range, style }: WhyProps): JSX.Element {
  const request = useAnswer<WhyEvent>("explore/why", incident === undefined ? body : undefined);
  const result: Explanation | undefined = incident ?? request.answer?.value;
  useEffect(() => {
    newLines.value = new Set(result?.justBefore.flatMap(keysOf));
  }, [result]);
  const select = (label: string, chosen: Interval, chosenFocus?: Focus): JSX.Element => (
    <LinkButton onClick={() => go({ select: intervalText(chosen), focus: chosenFocus })}>{label}</LinkButton>
  );
  const other = spikes.find(
    (spike) => incident === undefined && spike.focus !== focus && spike.interval.sinceMs !== interval?.sinceMs,
  );
  const { baseline } = view.value;
  // Without a search, the analysis may select errors by their words or narrow them, which no search text expresses.
  const isSearchable = body.text !== undefined || result?.condition === IS_ERROR;
  const isEarlier =
    incident === undefined && result?.window && range && Date.parse(result.window.until) <= range.sinceMs;
  return (
    <div class={`scroller why is-${focus}`}>
      {request.answer && <Gap coverage={request.answer.coverage} />}
      {isEarlier && (
        <p class="notice">
          <Mark tone="warn" /> No rise was found from {spanOf(range)}. The one below ended before this time range.
        </p>
      )}
      <h2>{result === undefined ? "Comparing…" : <Summary result={result} />}</h2>
      <div class="actions">
        {result && <NextSteps result={result} lines={linesOf(incident, isSearchable ? focus : undefined)} />}
        <span class="grow" />
        <Choice<Focus> label="Selection" options={FOCUSES} value={focus} onChange={(chosen) => go({ focus: chosen })} />
        <span class="muted">against</span>
        <Choice<Baseline | "auto">
          label="Baseline"
          options={{ auto: "Best fit", ...BASELINES }}
          value={baseline ?? "auto"}
          onChange={(chosen) => go({ baseline: chosen === "auto" ? undefined : chosen })}
        />
      </div>
      {request.phase === "failed" && <Pending request={request} doing="" />}
      {incident && <ChainSteps incident={incident} />}
      {result && <Differences result={result} focus={isSearchable ? focus : "all"} />}
      <p class="remarks actions">
        {other &&
          select(`Another spike: ${NOUNS[other.focus]}s, ${spanOf(other.interval)}`, other.interval, other.focus)}
        {interval === undefined && <span>Drag over the histogram to compare any part of it.</span>}
        {interval === undefined &&
          range &&
          select("Compare the last 5 minutes", { ...range, sinceMs: range.untilMs - 5 * MINUTE_MS })}
      </p>
      {result && <JustBefore result={result} style={style} />}
    </div>
  );
}

/** An opened rule: its backtest, its current alerts, its history and its YAML. */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { HOUR_MS } from "../../../base/time-units.js";
import type { ListedRule } from "../../../cluster/alerts/listed-rule.js";
import type { AlertRule, Labels } from "../../../job/alert-rule.js";
import type { BacktestEvent } from "../../routes/alerts.js";
import { Button, LinkButton, QuietButton } from "../controls.js";
import { count, counted } from "../format.js";
import { href, setParams } from "../location.js";
import { Caveats, Dot } from "../parts.js";
import { timeOptions } from "../time-range.js";
import { clock } from "../times.js";
import { useEvents } from "../use-stream.js";
import { AlertOrigin } from "./alert-origin.js";
import { BacktestBars } from "./backtest-bars.js";
import { STATES } from "./rules.js";

const MAX_SHOWN = 10;
/** The default time range of a replay. */
export const REPLAYED = "7d";

export const State = ({ state }: { readonly state: keyof typeof STATES }): JSX.Element => (
  <b class={STATES[state].tone === "good" ? "" : STATES[state].tone}>
    <Dot tone={STATES[state].tone} /> {STATES[state].label}
  </b>
);

export const thresholdOf = ({ condition }: AlertRule): number | undefined =>
  condition.kind === "threshold" ? (condition.above ?? condition.below) : undefined;

/** Returns the link to the rule's lines, from an hour before the alert began. A SQL rule has none. */
export function exploreLink(
  { rule: { condition, sources }, state, since }: ListedRule,
  tab?: string,
): string | undefined {
  if (condition.kind === "sql") return undefined;
  const start = state === "ok" ? undefined : new Date(Date.parse(since) - HOUR_MS).toISOString();
  return href("explore", {
    q: condition.search,
    in: sources.map((name) => name.replace(/:\*\*$/, ":")),
    since: start,
    tab,
  });
}

const describe = (labels: Labels, value: number | null): string =>
  [...Object.entries(labels).map((pair) => pair.join("=")), ...(value === null ? [] : [`value ${count(value)}`])].join(
    ", ",
  );

export function RuleDetails({ listed }: { readonly listed: ListedRule }): JSX.Element {
  const { name, rule, file, reason, note, alerts, history, appliedAt, appliedBy } = listed;
  const link = exploreLink(listed);
  const [showsAll, setShowsAll] = useState(false);
  const labeled = alerts.filter(({ labels }) => Object.keys(labels).length > 0);
  return (
    <div class="alert-details">
      <div class="stack">
        <Caveats noteLines={{ shown: [reason, note].filter((text) => text !== null), more: [] }} />
        <AlertOrigin listed={listed} />
        <Replay listed={listed} />
        {labeled.length > 0 && <h2>{counted(labeled.length, "current alert")}</h2>}
        {labeled.map(({ id, since, state, labels, value, silencedUntil }) => (
          <p key={id} class="alert-event">
            {clock(since)} <State state={state} />
            <span class="muted">
              {describe(labels, value)}
              {silencedUntil && `; silenced until ${clock(silencedUntil)}`}
            </span>
          </p>
        ))}
        <h2>History</h2>
        {history
          .slice(0, showsAll ? undefined : MAX_SHOWN)
          .map(({ id, time, state, endsOutage, labels, value, deliveries }) => (
            <p key={`${id} ${state} ${time}`} class="alert-event">
              {clock(time)} <State state={endsOutage ? "evaluable" : state} />
              <span class="muted">
                {[
                  describe(labels, value),
                  ...deliveries.map(
                    ({ receiver, outcome, error }) =>
                      `${receiver}: ${outcome}${error === undefined ? "" : ` (${error})`}`,
                  ),
                ]
                  .filter(Boolean)
                  .join("; ")}
              </span>
            </p>
          ))}
        {!showsAll && history.length > MAX_SHOWN && (
          <p>
            <LinkButton onClick={() => setShowsAll(true)}>
              Show {counted(history.length - MAX_SHOWN, "older event")}
            </LinkButton>
          </p>
        )}
        <p class="alert-event">
          {clock(appliedAt)} <b>Applied</b>
          <span class="muted">
            from {file}
            {appliedBy !== null && ` by ${appliedBy}`}
          </span>
        </p>
      </div>
      <div class="stack">
        <h2>Rule</h2>
        <pre class="code">{rule.yaml}</pre>
        <p class="actions">
          {link !== undefined && (
            <a class="btn" href={link}>
              Show the lines
            </a>
          )}
          <Button onClick={() => setParams({ edit: name })}>Edit</Button>
          <QuietButton onClick={() => setParams({ delete: name })}>Delete</QuietButton>
        </p>
      </div>
    </div>
  );
}

function Replay({ listed: { name, rule, appliedAt } }: { readonly listed: ListedRule }): JSX.Element {
  const { events, error } = useEvents<BacktestEvent>("alerts/backtest", { name, ...timeOptions(REPLAYED) }, appliedAt);
  const { backtest } = events;
  if (backtest === undefined || backtest.from === null) {
    return <p class="muted">{error ?? backtest?.error ?? backtest?.note ?? "Replaying the rule…"}</p>;
  }
  const { episodes, from, until } = backtest;
  const unknown = backtest.unknown ?? backtest.omitted ?? null;
  return (
    <>
      <p>
        <b>
          This rule would have fired {counted(episodes.length, "time")}{" "}
          {timeOptions(REPLAYED).until === undefined || until === null
            ? `since ${clock(from)}`
            : `from ${clock(from)} to ${clock(until)}`}
          .
        </b>{" "}
        {unknown !== null && <span class="warn">The replay is incomplete: {unknown}.</span>}
      </p>
      <BacktestBars backtest={backtest} threshold={thresholdOf(rule)} />
    </>
  );
}

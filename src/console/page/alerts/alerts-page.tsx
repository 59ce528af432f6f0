/** The alert rules with their states, and the buttons that change them. */

import type { JSX } from "preact";
import { describeRule } from "../../../analysis/rules/describe-rule.js";
import { failureText } from "../../../cluster/alerts/failure-text.js";
import type { ListedRule } from "../../../cluster/alerts/listed-rule.js";
import { Sparkline } from "../charts/sparkline.js";
import { Button, PrimaryButton } from "../controls.js";
import { count, counted, listed, visible } from "../format.js";
import { href, params, setParams } from "../location.js";
import { Grid, Head, Problem, Verdict } from "../parts.js";
import { TimeRange } from "../time-range.js";
import { clock } from "../times.js";
import { AlertDialogs } from "./alert-dialogs.js";
import { AlertOrigin } from "./alert-origin.js";
import { exploreLink, REPLAYED, RuleDetails, State, thresholdOf } from "./rule-details.js";
import { valueText } from "./rule-value.js";
import { endSilence, isSilenced, rules, STATES } from "./rules.js";
import { SilenceList } from "./silence-list.js";

const urgencyOf = (rule: ListedRule): number => Object.keys(STATES).indexOf(isSilenced(rule) ? "resolved" : rule.state);

export function AlertsPage(): JSX.Element {
  const { value, error } = rules.value;
  const sorted = (value ?? []).toSorted((left, right) => urgencyOf(left) - urgencyOf(right));
  return (
    <div class="page stack">
      {error === undefined && sorted.length > 0 ? (
        <div class="alert-top actions">
          <Summary sorted={sorted} />
          <div class="page-check">
            Replay <TimeRange fallback={REPLAYED} />
          </div>
        </div>
      ) : (
        <h1>Alerts</h1>
      )}
      <Problem text={error} />
      {sorted.flatMap(({ name, failing = [] }) =>
        failing.map((failure) => (
          <Problem key={`${name} ${failure.receiver}`} text={`${name}: ${failureText(failure)}`} />
        )),
      )}
      {sorted.length > 0 && (
        <div class="card alert-rules">
          <Grid label="Alert rules">
            <Head names={["State", "Rule", "Recent values", ">Value", "Last evaluation", ">Silence"]} />
            <tbody>
              {sorted.map((rule) => (
                <RuleRow key={rule.name} listed={rule} />
              ))}
            </tbody>
          </Grid>
        </div>
      )}
      <SilenceList rules={sorted} />
      {value !== undefined && (
        <div class="alert-help stack">
          <p class="muted">
            {value.length === 0 && "There are no alert rules yet. "}A new alert can also start from a search in{" "}
            <a href={href("explore")}>Explore</a>, or from a chart.
          </p>
          <p>
            <PrimaryButton onClick={() => setParams({ new: "1" })}>New alert</PrimaryButton>
          </p>
        </div>
      )}
      <AlertDialogs rules={value} />
    </div>
  );
}

/** Silenced rules are only counted. */
function Summary({ sorted: all }: { readonly sorted: readonly ListedRule[] }): JSX.Element {
  const sorted = all.filter((rule) => !isSilenced(rule));
  const silenced = all.length > sorted.length && `${count(all.length - sorted.length)} silenced.`;
  const [worst] = sorted;
  if (worst === undefined)
    return (
      <Verdict tone="warn" headline={all.length === 1 ? `${all[0]?.name} is silenced.` : "All rules are silenced."} />
    );
  const { state, since, value } = worst;
  const reason = worst.reason ?? worst.omitted ?? null;
  const names = sorted.filter((other) => other.state === state).map(({ name }) => name);
  const okCount = sorted.filter((other) => other.state === "ok").length;
  if (state === "ok") {
    return (
      <Verdict
        tone="good"
        headline={okCount === 1 ? `${worst.name} is OK.` : `${silenced ? "" : "All "}${count(okCount)} rules are OK.`}
      >
        {silenced && <p class="muted">{silenced}</p>}
      </Verdict>
    );
  }
  const link = exploreLink(worst, "why");
  return (
    <Verdict tone={STATES[state].tone} headline={`${listed(names)} ${names.length === 1 ? "is" : "are"} ${state}.`}>
      <p>
        {names.length > 1 ? `${worst.name}, since` : "Since"} {clock(since)}
        {value !== null && state !== "unknown" && `: ${valueText(worst, value)}`}
        {reason !== null && ` (${reason})`}.{" "}
        {link !== undefined && state !== "unknown" && <a href={link}>See what’s different</a>}
      </p>
      <AlertOrigin key={worst.name} listed={worst} />
      <p class="muted">
        {count(okCount)} of {counted(all.length, "rule")} OK. {silenced}
      </p>
    </Verdict>
  );
}

function RuleRow({ listed: row }: { readonly listed: ListedRule }): JSX.Element {
  const { name, state, since, value, reason, silencedUntil, evaluatedAt, evaluatedBy, failing = [] } = row;
  const silence = [row.silencedBy && `by ${row.silencedBy}`, row.silenceComment && `“${row.silenceComment}”`]
    .filter(Boolean)
    .join(": ");
  const isOpen = params.value.get("rule") === name;
  return (
    <>
      <tr>
        <td>
          <State state={state} />
          <small>{silencedUntil === null ? `since ${clock(since)}` : `silenced until ${clock(silencedUntil)}`}</small>
          {failing.length > 0 && <small class="bad">delivery failing</small>}
        </td>
        <td class="wide">
          <button
            type="button"
            aria-expanded={isOpen}
            onClick={() => setParams({ rule: isOpen ? "" : name }, { replace: true })}
          >
            <b>{name}</b>
            <small>{describeRule(row.rule)}</small>
            {silence !== "" && <small class="silence">Silenced {visible(silence)}</small>}
          </button>
        </td>
        <td>
          <Sparkline
            values={row.recent.map((tick) => tick.value)}
            color={state === "firing" ? "var(--bad-fill)" : "var(--accent-fill)"}
            threshold={thresholdOf(row.rule)}
          />
        </td>
        <td class="right">
          <b class={state === "ok" ? "" : STATES[state].tone}>{value === null ? "–" : count(value)}</b>
          {row.omitted !== undefined && <small class="warn">{visible(row.omitted)}</small>}
        </td>
        <td>
          {evaluatedAt === null ? "not yet" : `${clock(evaluatedAt)} by ${evaluatedBy}`}
          {(reason !== null || row.omitted !== undefined) && <small>incomplete</small>}
        </td>
        <td class="right">
          {silencedUntil === null ? (
            <Button kind={state === "firing" ? "" : "quiet"} onClick={() => setParams({ silence: name })}>
              Silence
            </Button>
          ) : (
            <Button onClick={() => endSilence(name)}>End</Button>
          )}
        </td>
      </tr>
      {isOpen && (
        <tr>
          <td colSpan={6} class="grid-details">
            <RuleDetails listed={row} />
          </td>
        </tr>
      )}
    </>
  );
}

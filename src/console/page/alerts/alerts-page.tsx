/** The state of the alert rules. The page only reads them: they are changed with `logmr alerts`. */

import type { JSX } from "preact";
import { describeRule } from "../../../analysis/rules/describe-rule.js";
import { failureText } from "../../../cluster/alerts/failure-text.js";
import type { ListedRule } from "../../../cluster/alerts/listed-rule.js";
import { count, counted, listed } from "../format.js";
import { href, params, setParams } from "../location.js";
import { CommandBox, Grid, Head, Problem, Verdict } from "../parts.js";
import { clusterCommand } from "../status.js";
import { TimeRange } from "../time-range.js";
import { clock } from "../times.js";
import { exploreLink, REPLAYED, RuleDetails, State, thresholdOf } from "./rule-details.js";
import { rules, STATES } from "./rules.js";

const urgencyOf = ({ state }: ListedRule): number => Object.keys(STATES).indexOf(state);

export function AlertsPage(): JSX.Element {
  const { value, error } = rules.value;
  const sorted = (value ?? []).toSorted((left, right) => urgencyOf(left) - urgencyOf(right));
  return (
    <div class="page">
      {error === undefined && sorted.length > 0 ? (
        <div class="alert-top">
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
            <Head names={["State", "Rule", "Recent values", ">Value", "Last evaluation"]} />
            <tbody>
              {sorted.map((rule) => (
                <RuleRow key={rule.name} listed={rule} />
              ))}
            </tbody>
          </Grid>
        </div>
      )}
      {value !== undefined && (
        <div class="alert-help">
          <p class="muted">
            {value.length === 0 && "There are no alert rules yet. "}
            Rules are YAML files. To draft one, search in <a href={href("explore")}>Explore</a> and choose “Alert on
            this”. Then apply the file:
          </p>
          <CommandBox command={clusterCommand("alerts", "apply", "rules.yaml")} />
        </div>
      )}
    </div>
  );
}

function Summary({ sorted }: { readonly sorted: readonly ListedRule[] }): JSX.Element | null {
  const [worst] = sorted;
  if (worst === undefined) return null;
  const { state, since, value, reason, rule } = worst;
  const names = sorted.filter((other) => other.state === state).map(({ name }) => name);
  const okCount = sorted.filter((other) => other.state === "ok").length;
  if (state === "ok") {
    return (
      <Verdict tone="good" headline={okCount === 1 ? `${worst.name} is OK.` : `All ${count(okCount)} rules are OK.`} />
    );
  }
  const link = exploreLink(worst, "why");
  return (
    <Verdict tone={STATES[state].tone} headline={`${listed(names)} ${names.length === 1 ? "is" : "are"} ${state}.`}>
      <p>
        {names.length > 1 ? `${worst.name}, since` : "Since"} {clock(since)}
        {value !== null &&
          state !== "unknown" &&
          `: ${counted(value, rule.condition.kind === "threshold" ? "line" : "alert")}`}
        {reason !== null && ` (${reason})`}.{" "}
        {link !== undefined && state !== "unknown" && <a href={link}>See what’s different</a>}
      </p>
      <p class="muted">
        {count(okCount)} of {counted(sorted.length, "rule")} OK.
      </p>
    </Verdict>
  );
}

function RuleRow({ listed: row }: { readonly listed: ListedRule }): JSX.Element {
  const { name, state, since, value, reason, silencedUntil, evaluatedAt, evaluatedBy, failing = [] } = row;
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
          </button>
        </td>
        <td>
          <Sparkline listed={row} />
        </td>
        <td class="right">
          <b class={state === "ok" ? "" : STATES[state].tone}>{value === null ? "–" : count(value)}</b>
        </td>
        <td>
          {evaluatedAt === null ? "not yet" : `${clock(evaluatedAt)} by ${evaluatedBy}`}
          {reason !== null && <small>incomplete</small>}
        </td>
      </tr>
      {isOpen && (
        <tr>
          <td colSpan={5} class="grid-details">
            <RuleDetails listed={row} />
          </td>
        </tr>
      )}
    </>
  );
}

const [WIDTH, HEIGHT] = [120, 26];

/** The line is broken where a value is unknown. */
function Sparkline({ listed: { recent, rule, state } }: { readonly listed: ListedRule }): JSX.Element {
  const threshold = thresholdOf(rule);
  const max = Math.max(1, threshold ?? 0, ...recent.map(({ value }) => value ?? 0));
  const y = (value: number): number => HEIGHT * (1 - value / max);
  const steps = recent.map(({ value }, index) => {
    const command = (recent[index - 1]?.value ?? null) === null ? "M" : "L";
    return value === null ? "" : `${command}${(WIDTH * index) / Math.max(1, recent.length - 1)} ${y(value)}h0`;
  });
  return (
    <svg
      class={`alert-spark ${state}`}
      width={WIDTH}
      height={HEIGHT}
      role="img"
      aria-label={`The last ${recent.length} values`}
    >
      {threshold !== undefined && <path class="threshold" d={`M0 ${y(threshold)}H${WIDTH}`} />}
      <path d={steps.join("")} />
    </svg>
  );
}

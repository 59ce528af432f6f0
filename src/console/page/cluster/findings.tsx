/** The findings of `logmr doctor` on the overview. */

import type { JSX } from "preact";
import type { Diagnosis, Problem } from "../../../client/doctor/diagnosis.js";
import { foldProblems, retentionText, storageText, verdictText } from "../../../client/doctor/findings-text.js";
import { bytes } from "../format.js";
import { Card, Meter, type Tone, Verdict } from "../parts.js";
import type { Polled } from "../requests.js";
import { status } from "../status.js";
import { usePolled } from "../use-polled.js";
import { health } from "./health.js";

/** Each check calls every member. */
const PAUSE_MS = { min: 10_000, perMember: 100 };
const MAX_LOGS = 5;

export function useDiagnosis(): Polled<Diagnosis> {
  const { members, headline } = health.value;
  return usePolled("doctor", Math.max(PAUSE_MS.min, PAUSE_MS.perMember * members.length), headline);
}

export const toneOfProblem = (problem: Problem | undefined): Tone =>
  problem === undefined ? "good" : problem.severity === "error" ? "bad" : "warn";

export function Findings({ value, error }: Polled<Diagnosis>): JSX.Element {
  const { problem, lostNode, node } = status.value.cluster ?? {};
  if (problem !== undefined || error !== undefined) {
    return (
      <Verdict
        tone="bad"
        headline={problem === undefined ? "The cluster could not be checked." : health.value.headline}
      >
        <p class="muted">
          {problem === undefined ? "The console keeps trying." : health.value.impact} The tables show what was last
          known.
        </p>
        <pre class="page-problem">{problem ?? error}</pre>
      </Verdict>
    );
  }
  if (value === undefined) return <p class="muted">Checking the nodes…</p>;
  const problems = foldProblems(value.problems);
  const [worst] = problems;
  return (
    <Verdict tone={toneOfProblem(worst)} headline={worst?.summary ?? verdictText(value)}>
      {worst !== undefined && <p class="muted">{verdictText(value)}</p>}
      {lostNode !== undefined && (
        <p class="muted">
          The console has moved from {lostNode} to {node}. Running jobs continue.
        </p>
      )}
      {problems.map((one) => (
        <p key={one.code} class="overview-advice">
          {one !== worst && <b>{one.summary} </b>}
          {one.detail}
          <br />
          <b>Fix:</b> {one.remedy}
        </p>
      ))}
    </Verdict>
  );
}

export const KeptLogs = ({ sources }: Pick<Diagnosis, "sources">): JSX.Element => (
  <Card title="Kept logs" note="compressed size">
    {sources.map((kept) => (
      <div key={kept.source} class="overview-kept stack">
        <p>
          <b>{kept.source}</b>: {storageText(kept)}
        </p>
        {kept.retention.map((retention) => (
          <p key={retention.glob} class="muted">
            {retentionText(retention)}
          </p>
        ))}
        {kept.largest.slice(0, MAX_LOGS).map(({ name, storedBytes }) => (
          <div key={name} class="overview-use">
            <span>{name}</span>
            <Meter share={storedBytes / kept.storedBytes} />
            <span class="right">{bytes(storedBytes)}</span>
          </div>
        ))}
      </div>
    ))}
  </Card>
);

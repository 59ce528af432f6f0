/** Creates or edits a rule, and replays it after each edit. For local files, it only drafts the rule. */

import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { Backtest } from "../../../analysis/rules/backtest.js";
import { DAY_MS } from "../../../base/time-units.js";
import type { BacktestEvent } from "../../explore/analysis-routes.js";
import { Button } from "../controls.js";
import { useDraft } from "../drafts.js";
import { inFormWords, RULE_LABELS } from "../form-words.js";
import { counted, numberOf, visible } from "../format.js";
import { ModalForm } from "../modal-form.js";
import { nameFor } from "../names.js";
import { commandLine, status } from "../status.js";
import { clockOf, dayOf, isoOf } from "../times.js";
import { copy } from "../toast.js";
import { useAnswer } from "../use-stream.js";
import { BacktestBars } from "./backtest-bars.js";
import { type Draft, rulesFileOf } from "./draft.js";
import { ConditionFields, NotifyFields } from "./rule-fields.js";
import { saveRule } from "./save-rule.js";

const USUAL_FACTOR = 4;
const MIN_THRESHOLD = 5;
/** A replay starts once typing has paused for this long. */
const PAUSE_MS = 400;

/** The median value of a window. */
function usualOf({ points }: Backtest): number {
  const values = points.flatMap(({ value }) => value ?? []).sort((left, right) => left - right);
  return values[values.length >> 1] ?? 0;
}

function outcomeOf(backtest: Backtest, isSql: boolean): string {
  const { episodes, from, until, error, note } = backtest;
  const unknown = backtest.unknown ?? backtest.omitted ?? null;
  if (error !== null || from === null || until === null) return error ?? note ?? "";
  const span = [from, until]
    .map((time) => `${dayOf(Date.parse(time))} ${clockOf(Date.parse(time)).slice(0, 5)}`)
    .join(" to ");
  // The value of a query with several rows is the number of its alerts.
  const hasLabels = isSql && episodes.some(({ labels }) => Object.keys(labels).length > 0);
  return [
    `It would ${episodes.length === 0 ? "not have fired" : `have fired ${counted(episodes.length, "time")}`} from ${span}.`,
    episodes.some(({ resolvedAt }) => resolvedAt === null) ? "It would still be firing." : "",
    hasLabels || (isSql && usualOf(backtest) === 0) ? "" : `The usual value is ${numberOf(usualOf(backtest))}.`,
    unknown === null ? "" : `The replay is incomplete: ${unknown}.`,
  ].join(" ");
}

function usePaused(text: string): string {
  const [paused, setPaused] = useState(text);
  useEffect(() => {
    const timer = setTimeout(() => setPaused(text), PAUSE_MS);
    return () => clearTimeout(timer);
  }, [text]);
  return paused;
}

interface RuleDialogProps {
  readonly initial: Draft;
  /** That of the rule that is edited. Absent for a new rule. */
  readonly appliedAt?: string | undefined;
  /** The local files to replay the rule on. */
  readonly files?: readonly string[];
  /** The end of the replayed day, in ISO 8601. The default is now. */
  readonly until?: string | undefined;
  onClose(): void;
}

/** A form's input, with the version of the rule from which it began. */
interface Editing {
  readonly draft: Draft;
  readonly base: Draft;
  readonly appliedAt: string | undefined;
}

export function RuleDialog({ files = [], ...props }: RuleDialogProps): JSX.Element {
  // These stay as they were, although the page behind the dialog moves on.
  const [{ until, key, opened }] = useState({
    until: props.until ?? isoOf(Date.now()),
    key: `rule ${props.appliedAt === undefined ? `new ${props.initial.text}` : props.initial.name}`,
    opened: { draft: props.initial, base: props.initial, appliedAt: props.appliedAt },
  });
  const [editing = opened, setEditing] = useDraft<Editing>(key);
  const { draft, base, appliedAt } = editing;
  const { sources } = base;
  const setDraft = (next: Draft): void => setEditing({ ...editing, draft: next });
  const onClose = (): void => {
    setEditing(undefined);
    props.onClose();
  };
  const [showsYaml, setShowsYaml] = useState(false);
  const { isLocal } = status.value;
  const inputs = isLocal ? files : draft.sources.map((source) => (source.includes(":") ? source : `${source}:`));
  const toReplay = rulesFileOf({ ...draft, name: "draft", notify: [], description: "" });
  const replayed = usePaused(toReplay);
  const body = { inputs, rules: replayed, since: isoOf(Date.parse(until) - DAY_MS), until };
  const { answer, error } = useAnswer<BacktestEvent>("explore/backtest", body);
  const [backtest] = answer?.backtests ?? [];
  const [isProposed, setProposed] = useState(draft.limit !== "" || appliedAt !== undefined);
  useEffect(() => {
    if (backtest === undefined || isProposed) return;
    setProposed(true);
    const limit = String(
      Number(Math.max(draft.isSql ? 0 : MIN_THRESHOLD, USUAL_FACTOR * usualOf(backtest)).toPrecision(3)),
    );
    setDraft({ ...draft, limit: draft.limit || limit });
  }, [backtest]);
  const consoleUrl = isLocal ? undefined : location.href.split(/[?#]/)[0];
  const rules = rulesFileOf(draft, consoleUrl);
  const isCurrent = isProposed && replayed === toReplay;
  const shown = isCurrent ? backtest : undefined;
  const fields = { draft, onChange: (changes: Partial<Draft>) => setDraft({ ...draft, ...changes }) };
  return (
    <ModalForm
      title={appliedAt === undefined ? "New alert" : `Edit ${draft.name}`}
      action={isLocal ? undefined : appliedAt === undefined ? "Create alert" : "Save"}
      labels={RULE_LABELS}
      buttons={
        <>
          <Button onClick={() => setShowsYaml(!showsYaml)}>Show {showsYaml ? "replay" : "YAML"}</Button>
          <Button kind={isLocal ? "primary" : ""} onClick={() => copy(rules, "YAML")}>
            Copy YAML
          </Button>
        </>
      }
      onSubmit={(_, choice) => saveRule({ mine: draft, base, appliedAt, consoleUrl }, choice)}
      onClose={onClose}
    >
      <ConditionFields {...fields} isNew={appliedAt === undefined} sources={sources} />
      {showsYaml ? (
        <pre class="code">{rules}</pre>
      ) : (
        <section class="card rule-replay stack" aria-label="Replay">
          <p role="status">
            {visible(
              (error && inFormWords(error, RULE_LABELS)) ??
                (shown === undefined ? "Replaying the last day…" : outcomeOf(shown, draft.isSql)),
            )}
          </p>
          {shown && (
            <BacktestBars
              backtest={shown}
              threshold={draft.isSql || draft.limit === "" ? undefined : Number(draft.limit)}
            />
          )}
        </section>
      )}
      {isLocal ? (
        <p class="muted">
          Rules run on a cluster. To test this one here, save it and run{" "}
          <code>{commandLine(["alerts", "test", `${nameFor(draft.name, "my-alert")}.yaml`], files)}</code>
        </p>
      ) : (
        <NotifyFields {...fields} />
      )}
    </ModalForm>
  );
}

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { ListedRule } from "../../../cluster/alerts/listed-rule.js";
import { scopeText, withLabel } from "../../../cluster/alerts/silences.js";
import { type Labels, MAX_COMMENT_CHARACTERS } from "../../../job/alert-rule.js";
import { type Options, Select } from "../controls.js";
import { visible } from "../format.js";
import { ModalForm } from "../modal-form.js";
import { clock, isLocalTime, isoOf, zoneName } from "../times.js";
import { changeRule } from "./rules.js";

const DURATIONS = { 30: "30 min", 60: "1 hour", 120: "2 hours", 480: "8 hours", 1440: "1 day", 10080: "1 week" };

/** Parses one label per line. Throws for a mistake. */
const labelsOf = (text: string): Labels =>
  text.split("\n").reduce<Labels>((labels, line) => {
    const next = line.trim() === "" ? labels : withLabel(labels, line);
    if (typeof next === "string") throw new Error(next);
    return next;
  }, {});

export function SilenceDialog({ rule, onClose }: { readonly rule: ListedRule; onClose(): void }): JSX.Element {
  const { name } = rule;
  // The choices must not move when the rules are refreshed.
  const [current] = useState(rule.alerts.map(({ labels }) => labels).filter((one) => Object.keys(one).length > 0));
  const [scope, setScope] = useState("all");
  const [minutes, setMinutes] = useState("120");
  const [comment, setComment] = useState("");
  const [start, setStart] = useState("");
  const fromMs = start === "" ? undefined : Date.parse(isLocalTime.value ? start : `${start}Z`);
  const silence = async (data: FormData): Promise<void> => {
    const labels = scope === "typed" ? labelsOf(String(data.get("labels"))) : current[Number(scope)];
    if (labels !== undefined && Object.keys(labels).length === 0) throw new Error("Enter at least one label.");
    const from = fromMs === undefined ? undefined : isoOf(fromMs);
    const done = (labels ?? from) === undefined ? `${name} is silenced.` : "Silence added.";
    await changeRule("silence", { name, minutes: Number(minutes), comment, labels, from }, done);
  };
  return (
    <ModalForm title={`Silence ${name}`} isNarrow action="Silence" onSubmit={silence} onClose={onClose}>
      <p class="muted">The rule is still evaluated, but silenced alerts notify nobody.</p>
      <Select label="Applies to" value={scope} options={scopesOf(current)} onChange={setScope} />
      {scope === "typed" && (
        <label class="is-code">
          Labels, one per line
          <textarea class="field" name="labels" placeholder="host=web-1" required spellcheck={false} />
        </label>
      )}
      <label>
        Start in {zoneName()}, or empty for now
        <input
          class="field"
          type="datetime-local"
          max="9999-12-31T23:59"
          onInput={({ currentTarget }) => setStart(currentTarget.value)}
        />
      </label>
      <Select label="For" value={minutes} options={Object.entries(DURATIONS)} onChange={setMinutes} />
      <label>
        Comment
        <textarea
          class="field"
          maxLength={MAX_COMMENT_CHARACTERS}
          onInput={({ currentTarget }) => setComment(currentTarget.value)}
        />
      </label>
      <p>
        Ends at <b>{clock((fromMs || Date.now()) + Number(minutes) * 60_000)}</b>. An alert that began in the meantime
        and still fires is then notified.
      </p>
    </ModalForm>
  );
}

/** The value of a scope is `all`, `typed`, or an index of `current`, which has the labels of the current alerts. */
const scopesOf = (current: readonly Labels[]): Options => [
  ["all", "All alerts of the rule"],
  ...current.map((labels, index) => [String(index), visible(scopeText(labels))] as const),
  ["typed", "Alerts with these labels…"],
];

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { MAX_COMMENT_CHARACTERS } from "../../../job/alert-rule.js";
import { ModalForm } from "../modal-form.js";
import { clock } from "../times.js";
import { changeRule } from "./rules.js";

const DURATIONS = { 30: "30 min", 60: "1 hour", 120: "2 hours", 480: "8 hours", 1440: "1 day", 10080: "1 week" };

export function SilenceDialog({ name, onClose }: { readonly name: string; onClose(): void }): JSX.Element {
  const [minutes, setMinutes] = useState(120);
  const [comment, setComment] = useState("");
  const silence = (): Promise<void> => changeRule("silence", { name, minutes, comment }, `${name} is silenced.`);
  return (
    <ModalForm title={`Silence ${name}`} isNarrow action="Silence" onSubmit={silence} onClose={onClose}>
      <p class="muted">The rule is still evaluated, but notifies nobody.</p>
      <label>
        For
        <select class="field" value={minutes} onInput={({ currentTarget }) => setMinutes(Number(currentTarget.value))}>
          {Object.entries(DURATIONS).map(([value, label]) => (
            <option key={value} value={value}>
              {label}
            </option>
          ))}
        </select>
      </label>
      <label>
        Comment
        <textarea
          class="field"
          maxLength={MAX_COMMENT_CHARACTERS}
          onInput={({ currentTarget }) => setComment(currentTarget.value)}
        />
      </label>
      <p>
        Ends at <b>{clock(new Date(Date.now() + minutes * 60_000).toISOString())}</b>. An alert that began in the
        meantime and still fires is then notified.
      </p>
    </ModalForm>
  );
}

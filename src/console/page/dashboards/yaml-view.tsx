/** Shows and edits a dashboard as YAML. */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { shellWord } from "../../../base/shell-word.js";
import { visible } from "../format.js";
import { Button, Problem } from "../parts.js";
import { save } from "../save.js";
import { changeText, type Outcome, type Stored, saveDashboard } from "./saving.js";

/** Unsaved text by the dashboard's name, with the version that it started from. It survives a visit to another page. */
const drafts = new Map<string, { readonly text: string; readonly base: Stored }>();

interface YamlViewProps {
  readonly stored: Stored;
  /** The local file that holds the dashboards. Null on a cluster. */
  readonly file: string | null;
  onOutcome(outcome: Outcome): void;
}

/** The colored and numbered copy of the text that lies under the transparent text box. */
const Ink = ({ text }: { readonly text: string }): JSX.Element => (
  <div aria-hidden="true">
    {text.split("\n").map((line, number) => {
      const [, indent, key, rest = line] = /^( *(?:- )?)([a-z]+)(:(?: .*)?)$/.exec(line) ?? [];
      return (
        <p key={number}>
          {indent}
          <var>{key}</var>
          {rest}
        </p>
      );
    })}
  </div>
);

export function YamlView({ stored, file, onOutcome }: YamlViewProps): JSX.Element {
  const { name } = stored.definition;
  const [draft, setState] = useState(drafts.get(name));
  const [failure, setFailure] = useState<Exclude<Outcome, { kind: "done" }>>();
  const { text, base } = draft ?? { text: stored.yaml, base: stored };
  const setDraft = (next: typeof draft): void => {
    if (next === undefined) drafts.delete(name);
    else drafts.set(name, next);
    setState(next);
  };
  const discard = (): void => {
    setDraft(undefined);
    setFailure(undefined);
  };
  const submit = async (over: Stored | undefined): Promise<void> => {
    const outcome = await saveDashboard({ yaml: text }, over);
    onOutcome(outcome);
    if (outcome.kind !== "done") return setFailure(outcome);
    discard();
  };
  const conflict = failure?.kind === "conflict" ? failure : undefined;
  return (
    <div class="yaml-view">
      <div class="card yaml-editor">
        <Ink text={text} />
        <textarea
          aria-label="YAML"
          value={text}
          spellcheck={false}
          autocapitalize="off"
          onInput={({ currentTarget }) => setDraft({ text: currentTarget.value, base })}
        />
      </div>
      <div class="card yaml-actions">
        {changeText(stored) !== "" && <b>Changed{visible(changeText(stored))}</b>}
        <p class="muted">
          {file === null ? "Every node has a copy." : `It is stored in ${visible(file)}.`} To keep this dashboard in
          Git, download it and apply the file:
        </p>
        <pre class="code">logmr dashboards apply {shellWord(`${name}.yaml`)}</pre>
        <Problem text={failure?.message} />
        <div class="actions">
          <Button kind="primary" onClick={() => void submit(conflict === undefined ? base : conflict.newer)}>
            {conflict?.newer === undefined ? "Save" : "Overwrite their version"}
          </Button>
          <Button kind="" onClick={() => void save(`${name}.yaml`, new Blob([text]))}>
            Download
          </Button>
          {draft !== undefined && <Button onClick={discard}>Discard my changes</Button>}
        </div>
      </div>
    </div>
  );
}

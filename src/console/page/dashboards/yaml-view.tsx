/** Shows and edits a dashboard as YAML. */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { shellWord } from "../../../base/shell-word.js";
import type { Choice } from "../../dashboards/model.js";
import { messageOf } from "../api.js";
import { ConflictChoice } from "../conflict-choice.js";
import { Button, PrimaryButton, QuietButton } from "../controls.js";
import { readDraft, useDraft } from "../drafts.js";
import { visible } from "../format.js";
import { setParams } from "../location.js";
import { ConflictError } from "../modal-form.js";
import { Problem } from "../parts.js";
import { save } from "../save.js";
import { saved } from "../saved.js";
import { changeText, editDashboard, type Stored } from "./saving.js";
import { type YamlDraft, yamlDraftKey } from "./use-dashboard.js";

interface YamlViewProps {
  readonly stored: Stored;
  /** The local file that holds the dashboards. Null on a cluster. */
  readonly file: string | null;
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

export function YamlView({ stored, file }: YamlViewProps): JSX.Element {
  const { name } = stored.definition;
  const [draft, setDraft] = useDraft<YamlDraft>(yamlDraftKey(name));
  const [failure, setFailure] = useState<unknown>();
  const { text, base } = draft ?? { text: stored.yaml, base: stored };
  const discard = (): void => {
    setDraft(undefined);
    setFailure(undefined);
    // A deleted dashboard was shown only for its draft.
    saved.value = saved.value && { ...saved.value };
  };
  const submit = async (choice?: Choice): Promise<void> => {
    try {
      const item = await editDashboard({ base: base.definition, yaml: text }, choice);
      // Text that was typed during the save is a further edit.
      const typed = readDraft<YamlDraft>(yamlDraftKey(name))?.text ?? text;
      if (typed === text || item?.definition.name !== name) discard();
      setParams({ name: item?.definition.name }, { replace: true });
    } catch (error) {
      setFailure(error);
    }
  };
  const found = failure instanceof ConflictError ? failure.found : undefined;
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
      <div class="card yaml-actions stack">
        {changeText(stored) !== "" && <b>Changed{visible(changeText(stored))}</b>}
        <p class="muted">
          {file === null ? "Every node has a copy." : `It is stored in ${visible(file)}.`} To keep this dashboard in
          Git, download it and apply the file:
        </p>
        <pre class="code">logmr dashboards apply {shellWord(`${name}.yaml`)}</pre>
        {found === undefined ? (
          <Problem text={failure === undefined ? undefined : visible(messageOf(failure))} />
        ) : (
          <ConflictChoice {...found} onChoose={(side) => void submit({ side, version: found.version })} />
        )}
        <div class="actions">
          <PrimaryButton onClick={() => void submit()}>Save</PrimaryButton>
          <Button onClick={() => void save(`${name}.yaml`, new Blob([text]))}>Download</Button>
          {draft !== undefined && <QuietButton onClick={discard}>Discard my changes</QuietButton>}
        </div>
      </div>
    </div>
  );
}

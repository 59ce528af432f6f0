/** Opens the dialog that the URL asks for, so that other pages can link to a new alert. */

import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import type { ListedRule } from "../../../cluster/alerts/listed-rule.js";
import { request } from "../api.js";
import { params, setParams } from "../location.js";
import { ModalForm } from "../modal-form.js";
import { status } from "../status.js";
import { zoneName } from "../times.js";
import { draftOf, newDraft } from "./draft.js";
import { RuleDialog } from "./rule-dialog.js";
import { changeRule } from "./rules.js";
import { SilenceDialog } from "./silence-dialog.js";

const DIALOG_PARAMS = ["new", "sql", "in", "edit", "silence", "delete"];

const onClose = (): void =>
  setParams(Object.fromEntries(DIALOG_PARAMS.map((name) => [name, undefined])), { replace: true });

/** `rules` is undefined until they have loaded. */
export function AlertDialogs({ rules }: { readonly rules: readonly ListedRule[] | undefined }): JSX.Element | null {
  // An open dialog keeps its rule, even if someone else deletes that.
  const opened = useRef<ListedRule>(undefined);
  const wanted = params.value.get("edit") ?? params.value.get("silence") ?? params.value.get("delete");
  if (opened.current?.name !== wanted) opened.current = rules?.find(({ name }) => name === wanted);
  const isStale = wanted !== null && rules !== undefined && opened.current === undefined;
  useEffect(() => {
    if (isStale) onClose();
  }, [isStale]);
  const named = (param: string): ListedRule | undefined => (params.value.has(param) ? opened.current : undefined);
  const [edited, silenced, deleted] = [named("edit"), named("silence"), named("delete")];
  if (params.value.has("new")) return <NewRule />;
  if (edited !== undefined)
    return <RuleDialog initial={draftOf(edited.rule)} appliedAt={edited.appliedAt} onClose={onClose} />;
  if (silenced !== undefined) return <SilenceDialog rule={silenced} onClose={onClose} />;
  if (deleted === undefined) return null;
  const { name } = deleted;
  return (
    <ModalForm
      title={`Delete ${name}`}
      isNarrow
      action="Delete"
      onSubmit={() => changeRule("delete", { name }, `${name} is deleted.`)}
      onClose={onClose}
    >
      <p>Its history is deleted too, and its open alerts are resolved.</p>
    </ModalForm>
  );
}

function NewRule(): JSX.Element | null {
  const charted = params.value.get("sql");
  const [{ sql, sources = [] }, setQuery] = useState<{ readonly sql?: string; readonly sources?: readonly string[] }>(
    {},
  );
  useEffect(() => {
    if (charted === null) return;
    // A query with a mistake is shown as it is, and its replay names the mistake.
    void request("alerts/draft", { sql: charted })
      .then((response) => response.json())
      .then(setQuery, () => setQuery({ sql: charted }));
  }, [charted]);
  if (charted !== null && sql === undefined) return null;
  const named = sources.length > 0 ? sources : params.value.getAll("in");
  const inputs = named.length > 0 ? named : status.value.inputs;
  return (
    <RuleDialog
      initial={newDraft(sql ?? "level:>=error", sql !== undefined, inputs, params.value.get("zone") ?? zoneName())}
      onClose={onClose}
    />
  );
}

/** A form in a modal dialog. It stays open, with what was typed, until the change succeeds. */

import type { ComponentChildren, JSX } from "preact";
import { useEffect, useId, useRef, useState } from "preact/hooks";
import type { Side } from "../../base/three-way-merge.js";
import type { Choice, EditConflict } from "../dashboards/model.js";
import { messageOf } from "./api.js";
import { ConflictChoice } from "./conflict-choice.js";
import { QuietButton } from "./controls.js";
import { inFormWords, type Labels } from "./form-words.js";
import { visible } from "./format.js";
import { Problem } from "./parts.js";

/** What someone else has changed too. */
export type Conflicts = Omit<EditConflict, "kind">;

/** Makes a form show conflicts instead of a message. */
export class ConflictError extends Error {
  readonly found: Conflicts;

  constructor(found: Conflicts) {
    super("someone else changed the same thing in the meantime");
    this.found = found;
  }
}

export interface ModalFormProps {
  readonly title: string;
  readonly isNarrow?: boolean;
  /** The label of the button that submits. Without it, the form changes nothing. */
  readonly action: string | undefined;
  /** An error calls the fields by these. */
  readonly labels?: Labels;
  /** Further buttons. */
  readonly buttons?: ComponentChildren;
  readonly children?: ComponentChildren;
  /** The form shows a rejection. Once the user has settled a {@link ConflictError}, it submits again with `choice`. */
  onSubmit(data: FormData, choice?: Choice): Promise<unknown>;
  onInput?(data: FormData): void;
  onClose(): void;
}

export function ModalForm(props: ModalFormProps): JSX.Element {
  const { title, isNarrow, action, labels, buttons, children, onSubmit, onInput, onClose } = props;
  const dialog = useRef<HTMLDialogElement>(null);
  const [problem, setProblem] = useState<string>();
  const [isBusy, setBusy] = useState(false);
  const titleId = useId();
  useEffect(() => dialog.current?.showModal(), []);
  const form = useRef<HTMLFormElement>(null);
  const [conflicts, setConflicts] = useState<Conflicts>();
  const submit = async (side?: Side): Promise<void> => {
    if (isBusy || action === undefined || form.current === null) return;
    setBusy(true);
    setProblem(undefined);
    try {
      await onSubmit(new FormData(form.current), side && conflicts && { side, version: conflicts.version });
      // The change may have removed the dialog, which then has no close event.
      if (dialog.current?.isConnected) dialog.current.close();
      else onClose();
    } catch (error) {
      setConflicts(error instanceof ConflictError ? error.found : undefined);
      if (!(error instanceof ConflictError)) setProblem(visible(inFormWords(messageOf(error), labels)));
    }
    setBusy(false);
  };
  return (
    <dialog
      class={isNarrow ? "modal-form is-narrow" : "modal-form"}
      ref={dialog}
      onClose={onClose}
      aria-labelledby={titleId}
    >
      <form
        class="stack"
        ref={form}
        aria-busy={isBusy}
        onInput={({ currentTarget }) => onInput?.(new FormData(currentTarget))}
        onSubmit={(event) => {
          event.preventDefault();
          void submit();
        }}
      >
        <h2 id={titleId}>{title}</h2>
        {children}
        <Problem text={problem} />
        {conflicts && <ConflictChoice {...conflicts} onChoose={(side) => void submit(side)} />}
        <footer class="actions">
          <QuietButton onClick={() => dialog.current?.close()}>{action === undefined ? "Close" : "Cancel"}</QuietButton>
          {buttons}
          {action !== undefined && (
            <button type="submit" class="btn primary">
              {action}
            </button>
          )}
        </footer>
      </form>
    </dialog>
  );
}

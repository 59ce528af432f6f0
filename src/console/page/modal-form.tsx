/** A form in a modal dialog. It stays open, with what was typed, until the change succeeds. */

import type { ComponentChildren, JSX, TargetedSubmitEvent } from "preact";
import { useEffect, useId, useRef, useState } from "preact/hooks";
import { messageOf } from "./api.js";
import { visible } from "./format.js";
import { Problem } from "./parts.js";

interface ModalFormProps {
  readonly title: string;
  readonly isNarrow?: boolean;
  /** The label of the button that submits. Without it, the form changes nothing. */
  readonly action: string | undefined;
  /** Further buttons. */
  readonly buttons?: ComponentChildren;
  readonly children?: ComponentChildren;
  /** The message of a rejection is shown in the form. */
  onSubmit(data: FormData): Promise<void>;
  onClose(): void;
}

export function ModalForm({
  title,
  isNarrow,
  action,
  buttons,
  children,
  onSubmit,
  onClose,
}: ModalFormProps): JSX.Element {
  const dialog = useRef<HTMLDialogElement>(null);
  const [problem, setProblem] = useState<string>();
  const [isBusy, setBusy] = useState(false);
  const titleId = useId();
  useEffect(() => dialog.current?.showModal(), []);
  const submit = async (event: TargetedSubmitEvent<HTMLFormElement>): Promise<void> => {
    event.preventDefault();
    if (isBusy || action === undefined) return;
    setBusy(true);
    await onSubmit(new FormData(event.currentTarget)).then(
      () => dialog.current?.close(),
      (error: unknown) => setProblem(visible(messageOf(error))),
    );
    setBusy(false);
  };
  return (
    <dialog
      class={isNarrow ? "modal-form is-narrow" : "modal-form"}
      ref={dialog}
      onClose={onClose}
      aria-labelledby={titleId}
    >
      <form onSubmit={submit} aria-busy={isBusy}>
        <h2 id={titleId}>{title}</h2>
        {children}
        <Problem text={problem} />
        <footer>
          <button type="button" class="btn quiet" onClick={() => dialog.current?.close()}>
            {action === undefined ? "Close" : "Cancel"}
          </button>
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

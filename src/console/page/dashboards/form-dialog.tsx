/** A modal form that saves a dashboard. It stays open, with what was typed, until a save succeeds. */

import type { ComponentChildren, JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import { ModalForm } from "../modal-form.js";
import type { Outcome, Stored } from "./saving.js";

/** Returns the trimmed text of a field, or undefined if it is empty. */
export type FormValues = (name: string) => string | undefined;

/** Splits a list at the commas that are not within the braces of a glob. */
export const listOf = (text: string | undefined): readonly string[] | undefined =>
  text?.match(/(?:\{[^}]*\}|[^,])+/g)?.flatMap((item) => item.trim() || []);

interface FormDialogProps {
  readonly title: string;
  readonly intro?: string;
  /** The label of the button that submits. */
  readonly action: string;
  /** The version that the form shows. Undefined for a new dashboard. */
  readonly base?: Stored | undefined;
  readonly children?: ComponentChildren;
  /** After a conflict, `base` is the version that someone else saved. */
  onSubmit(values: FormValues, base: Stored | undefined): Promise<Outcome>;
  onClose(): void;
}

export function FormDialog({ title, intro, action, base, children, onSubmit, onClose }: FormDialogProps): JSX.Element {
  const name = base?.definition.name;
  // The list may be refreshed while the form is open, which must not hide a conflict.
  const known = useRef(base);
  if (known.current?.definition.name !== name) known.current = base;
  const submit = async (data: FormData): Promise<void> => {
    const outcome = await onSubmit((field) => String(data.get(field) ?? "").trim() || undefined, known.current);
    if (outcome.kind === "done") return;
    const newer = outcome.kind === "conflict" ? outcome.newer : undefined;
    known.current = newer ?? known.current;
    throw new Error(
      newer ? `${outcome.message} Press “${action}” again to apply your change to that version.` : outcome.message,
    );
  };
  return (
    <ModalForm {...{ title, action, onClose }} isNarrow onSubmit={submit}>
      {intro && <p class="muted">{intro}</p>}
      <div class="form-fields">{children}</div>
    </ModalForm>
  );
}

interface FieldProps {
  readonly label: string;
  readonly name: string;
  readonly value?: string | number | undefined;
  readonly placeholder?: string;
  readonly isRequired?: boolean;
  /** Several narrow fields share a row. */
  readonly isNarrow?: boolean;
  /** The highest value of a whole number from 1. */
  readonly max?: number;
}

export function Field({ label, name, value = "", placeholder, isRequired, isNarrow, max }: FieldProps): JSX.Element {
  const [initial] = useState(String(value));
  const common = {
    class: "field",
    name,
    placeholder,
    required: isRequired,
    defaultValue: initial,
    autocomplete: "off",
  };
  return (
    // biome-ignore lint/a11y/noLabelWithoutControl: both branches are inputs
    <label class={isNarrow ? "" : "is-wide"}>
      {label}
      {max === undefined ? <input {...common} /> : <input {...common} type="number" min={1} max={max} />}
    </label>
  );
}

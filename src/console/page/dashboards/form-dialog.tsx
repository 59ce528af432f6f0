/** A modal form that saves a dashboard. What was typed stays until a save succeeds, also after a reload. */

import { createContext, type JSX } from "preact";
import { useContext, useState } from "preact/hooks";
import type { Choice } from "../../dashboards/model.js";
import { readDraft, writeDraft } from "../drafts.js";
import { DASHBOARD_LABELS } from "../form-words.js";
import { ModalForm, type ModalFormProps } from "../modal-form.js";

/** Returns the trimmed text of a field, or undefined if it is empty. */
export type FormValues = (name: string) => string | undefined;

/** Splits a list at the commas that are not within the braces of a glob. */
export const listOf = (text: string | undefined): readonly string[] | undefined =>
  text?.match(/(?:\{[^}]*\}|[^,])+/g)?.flatMap((item) => item.trim() || []);

interface FormDialogProps extends Pick<ModalFormProps, "title" | "action" | "children" | "onClose"> {
  readonly intro?: string;

  /** Identifies the draft of the form. */
  readonly draftKey: string;

  onSubmit(values: FormValues, choice: Choice | undefined): Promise<unknown>;
}

/** The texts of the fields by name, as they were before a reload. */
const Typed = createContext<Readonly<Record<string, string>>>({});

/** Returns the text with which a field starts. */
export function useInitial(name: string, value: string | number | undefined): string {
  const typed = useContext(Typed);
  return useState(typed[name] ?? String(value ?? ""))[0];
}

export function FormDialog({ title, intro, action, draftKey, children, ...on }: FormDialogProps): JSX.Element {
  const key = `form ${draftKey}`;
  const [typed] = useState(() => readDraft<Record<string, string>>(key) ?? {});
  return (
    <ModalForm
      {...{ title, action }}
      isNarrow
      labels={DASHBOARD_LABELS}
      onInput={(data) => writeDraft(key, Object.fromEntries(data))}
      onSubmit={(data, choice) => on.onSubmit((field) => String(data.get(field) ?? "").trim() || undefined, choice)}
      onClose={() => {
        writeDraft(key, undefined);
        on.onClose();
      }}
    >
      {intro && <p class="muted">{intro}</p>}
      <div class="form-fields">
        <Typed.Provider value={typed}>{children}</Typed.Provider>
      </div>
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

export function Field({ label, name, value, placeholder, isRequired, isNarrow, max }: FieldProps): JSX.Element {
  const initial = useInitial(name, value);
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

/** Small components that several parts of the page share. */

import type { JSX } from "preact";
import type { Coverage } from "../../explore/model.js";
import { Button } from "../controls.js";
import { visible } from "../format.js";
import type { Request } from "../use-stream.js";
import { gapOf } from "./verdict.js";
import { toggleValue } from "./view.js";

/** The shape and the color both indicate the level or tone. */
export const Mark = ({ tone }: { readonly tone: string | null }): JSX.Element => <i class={`shape is-${tone}`} />;

export const Level = ({ level }: { readonly level: string | null }): JSX.Element => (
  <span class={`level is-${level}`}>
    {level !== null && <Mark tone={level} />}
    {level}
  </span>
);

/** Highlights each occurrence of the `marks`. */
export function Marked({ text, marks }: { readonly text: string; readonly marks: readonly string[] }): JSX.Element {
  const longestFirst = marks.toSorted((left, right) => right.length - left.length);
  const pattern = longestFirst.map((mark) => mark.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")).join("|");
  const parts = marks.length === 0 ? [text] : text.split(new RegExp(`(${pattern})`), 400);
  const rest = text.slice(parts.join("").length);
  return (
    <>{[...parts.map((part, index) => (index % 2 ? <mark>{visible(part)}</mark> : visible(part))), visible(rest)]}</>
  );
}

/** Shows the placeholders of a pattern in the accent color. */
export const Template = ({ pattern }: { readonly pattern: string }): JSX.Element => (
  <>{pattern.split(/(<(?:\*|path)>)/).map((part, index) => (index % 2 ? <var>{part}</var> : visible(part)))}</>
);

/** Buttons that select or exclude the lines with a value. */
export const FilterButtons = ({ term, label }: { readonly term: string; readonly label: string }): JSX.Element => (
  <span class="filter-buttons">
    <button type="button" aria-label={`Only ${label}`} title="Only this" onClick={() => toggleValue(term, false)}>
      +
    </button>
    <button type="button" aria-label={`Exclude ${label}`} title="Exclude" onClick={() => toggleValue(term, true)}>
      −
    </button>
  </span>
);

interface ChoiceProps<Key extends string> {
  readonly label: string;
  readonly options: Readonly<Partial<Record<Key, string>>>;
  readonly value: Key | undefined;
  onChange(value: Key): void;
}

export const Choice = <Key extends string>({ label, options, value, onChange }: ChoiceProps<Key>): JSX.Element => (
  <fieldset class="seg" aria-label={label}>
    {(Object.keys(options) as Key[]).map((key) => (
      <button type="button" key={key} aria-pressed={key === value} onClick={() => onChange(key)}>
        {options[key]}
      </button>
    ))}
  </fieldset>
);

/** Names what an answer lacks. */
export function Gap({ coverage }: { readonly coverage: Coverage }): JSX.Element | null {
  const gap = gapOf(coverage);
  return gap === "" ? null : (
    <p class="notice is-bad">
      <Mark tone="error" /> {visible(gap)}
    </p>
  );
}

/** A placeholder for an answer that has not arrived. */
export function Pending({ request, doing }: { readonly request: Request; readonly doing: string }): JSX.Element {
  if (request.phase === "running") return <p class="aside">{doing}…</p>;
  return (
    <div class="empty" role="alert">
      <pre class="problem">{request.error ?? "Stopped."}</pre>
      <Button onClick={request.repeat}>Try again</Button>
    </div>
  );
}

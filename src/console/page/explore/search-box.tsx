/** The search box, with colored syntax, completion, and the position of a mistake. */

import type { JSX, TargetedKeyboardEvent } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { fieldTerm, parseSearch, phraseTerm } from "../../../engine/front/search.js";
import type { MistakeEvent } from "../../explore/model.js";
import { LinkButton, SearchIcon } from "../controls.js";
import { numberOf, visible } from "../format.js";
import { Mark } from "./parts.js";
import type { SearchResult } from "./use-search.js";
import { go, view } from "./view.js";

type Mistake = Omit<MistakeEvent, "type">;

interface Suggestion {
  readonly term: string;
  readonly hint: string;
}

const MAX_SUGGESTIONS = 8;
const TOKEN = /("(?:[^"\\]|\\.)*"?|\b(?:AND|OR|NOT)\b|(?<=^|[\s(-])[\p{L}_@][\p{L}\p{N}_@.-]*:(?!\/\/|:))/u;
/** The term that ends at the caret. */
const LAST_TERM = /(?<=^|\s|^-|\s-|(?<!:)\()[^\s(-][^\s(]*$|$/;

function mistakeIn(text: string): Mistake | undefined {
  try {
    return void parseSearch(text);
  } catch (error) {
    if (!(error instanceof Error && "position" in error)) throw error;
    return { position: Number(error.position), message: error.message.split("\n")[0] ?? "" };
  }
}

/** Returns the corrections that make the text valid. */
function fixesOf(text: string, { position }: Mistake): readonly (readonly [label: string, text: string])[] {
  const [word = ""] = text.slice(position).match(/^(?:AND|OR|NOT|[()"])/) ?? text.match(/\b(?:AND|OR|NOT)\s*$/) ?? [];
  const at = text.startsWith(word, position) ? position : text.length - word.length;
  const fixes = [
    ["Add )", `${text})`],
    ['Add "', `${text}"`],
    [`Remove ${word}`, text.slice(0, at) + text.slice(at + word.length)],
  ] as const;
  const valid = mistakeIn(text) === undefined ? [] : fixes.filter(([, fixed]) => mistakeIn(fixed) === undefined);
  return [...valid, ["Search for it as text", phraseTerm(text)]];
}

/** Completes the name of a field, or one of the values that the facets have counted. */
function suggestionsFor(typed: string, { columns, counts }: SearchResult): readonly Suggestion[] {
  const facets = counts?.counts.facets ?? [];
  const [name = "", value] = typed.toLowerCase().replaceAll('"', "").split(/:(.*)/);
  const prefixOf = (column: string): string => fieldTerm(column, "").slice(0, -'""'.length);
  const names = [...new Set([...facets.map(({ column }) => column), ...(columns?.names ?? [])].map(prefixOf))];
  const fields = names.filter((term) => term.toLowerCase().startsWith(name)).map((term) => ({ term, hint: "field" }));
  const values = facets
    .filter(({ column }) => (value === undefined ? name.length > 1 : prefixOf(column).toLowerCase() === `${name}:`))
    .flatMap((facet) => facet.values.filter((one) => one.value.toLowerCase().includes(value ?? name)))
    .map(({ term, lines }) => ({ term, hint: numberOf(lines) }));
  return [...(value === undefined ? fields : []), ...values]
    .filter(({ term }) => term !== typed)
    .slice(0, MAX_SUGGESTIONS);
}

function colored(text: string): readonly (JSX.Element | string)[] {
  const classOf = (token: string): string => (token[0] === '"' ? "phrase" : token.endsWith(":") ? "name" : "keyword");
  return text
    .split(TOKEN)
    .map((part, index) => (index % 2 ? <span class={`token-${classOf(part)}`}>{part}</span> : part));
}

/** The colored copy of the text that lies under the transparent text box. */
function Ink({ text, mistake }: { readonly text: string; readonly mistake: Mistake | undefined }): JSX.Element {
  if (mistake === undefined) return <>{colored(text)}</>;
  const at = Math.min(
    mistake.position,
    text.trimEnd().search(/\S*$/) + (mistake.position < text.length ? text.length : 0),
  );
  const [wrong = ""] = text.slice(at).match(/^\S*/) ?? [];
  return <>{[...colored(text.slice(0, at)), <u key="wrong">{wrong}</u>, ...colored(text.slice(at + wrong.length))]}</>;
}

/** The text in the box, which becomes the view's search on Enter. */
function useDraft(result: SearchResult) {
  const { text } = view.value;
  const [draft, setDraft] = useState({ of: text, text });
  const [typed, setTyped] = useState<{ readonly start: number; readonly end: number }>();
  const [active, setActive] = useState(-1);
  useEffect(() => setDraft({ of: text, text }), [text]);
  const current = draft.of === text ? draft.text : text;
  const edit = (edited: string, caret: number | undefined): void => {
    setDraft({ of: text, text: edited });
    const before = edited.slice(0, caret);
    const isInPhrase = before.replace(/"(?:[^"\\]|\\.)*"|(?<=:)"\S*$/g, "").includes('"');
    setTyped(caret === undefined || isInPhrase ? undefined : { start: before.search(LAST_TERM), end: caret });
    setActive(-1);
  };
  const suggestions = typed === undefined ? [] : suggestionsFor(current.slice(typed.start, typed.end), result);
  const submit = (submitted: string): void => {
    edit(submitted, undefined);
    if (submitted.trim() === text) result.repeat();
    else go({ q: submitted.trim() || undefined });
  };
  const complete = (input: HTMLInputElement | null, { term }: Suggestion): void => {
    input?.setRangeText(term, typed?.start ?? 0, typed?.end ?? 0, "end");
    if (input !== null) edit(input.value, term.endsWith(":") ? (input.selectionStart ?? 0) : undefined);
  };
  const onKeyDown = (event: TargetedKeyboardEvent<HTMLInputElement>): void => {
    const { key, currentTarget: input } = event;
    const step = Number(key === "ArrowDown") - Number(key === "ArrowUp");
    const isTab = key === "Tab" && !event.shiftKey && (active >= 0 || typed?.start !== typed?.end);
    const chosen = suggestions[isTab ? Math.max(0, active) : key === "Enter" ? active : -1];
    if (event.isComposing) return;
    if (chosen !== undefined) complete(input, chosen);
    else if (key === "Enter") submit(current);
    else if (step !== 0 && suggestions.length === 0) edit(current, input.selectionStart ?? 0);
    else if (step !== 0)
      setActive((Math.max(active, step < 0 ? 0 : -1) + step + suggestions.length) % suggestions.length);
    else if (key === "Escape" && suggestions.length > 0) setTyped(undefined);
    else if (key === "Escape") input.blur();
    else return;
    event.preventDefault();
  };
  return { current, suggestions, active, edit, submit, complete, onKeyDown };
}

export function SearchBox({ result }: { readonly result: SearchResult }): JSX.Element {
  const { current, suggestions, active, edit, submit, complete, onKeyDown } = useDraft(result);
  const [input, ink] = [useRef<HTMLInputElement>(null), useRef<HTMLDivElement>(null)];
  const mistake = result.mistake?.text === current.trim() ? result.mistake : undefined;
  const scrollInk = (): void => ink.current?.scrollTo(input.current?.scrollLeft ?? 0, 0);
  useEffect(scrollInk);
  const options = suggestions.map((suggestion, index) => {
    const choose = (event: Event): void => {
      event.preventDefault();
      complete(input.current, suggestion);
    };
    return (
      <div
        key={suggestion.term}
        id={`suggestion-${index}`}
        role="option"
        tabIndex={-1}
        aria-selected={index === active}
        onMouseDown={choose}
      >
        <span class="mono clip">{visible(suggestion.term)}</span>
        <span class="muted">{suggestion.hint}</span>
      </div>
    );
  });
  return (
    <search class="search-box">
      <div class={`search-field${mistake === undefined ? "" : " has-mistake"}`}>
        <SearchIcon />
        <div class="ink" ref={ink} aria-hidden="true">
          <Ink text={mistake?.text ?? current} mistake={mistake} />
        </div>
        <input
          {...{ id: "search", "aria-label": "Search", autocomplete: "off", autocapitalize: "off" }}
          role="combobox"
          placeholder={'word "a phrase" status:>=500 -excluded'}
          ref={input}
          value={current}
          spellcheck={false}
          aria-expanded={options.length > 0}
          aria-controls="suggestions"
          aria-activedescendant={active < 0 ? undefined : `suggestion-${active}`}
          aria-invalid={mistake !== undefined}
          onInput={({ currentTarget }) => edit(currentTarget.value, currentTarget.selectionStart ?? 0)}
          onBlur={() => edit(current, undefined)}
          onScroll={scrollInk}
          onKeyDown={onKeyDown}
        />
        <kbd>/</kbd>
      </div>
      <div
        class="popup floating"
        id="suggestions"
        role="listbox"
        aria-label="Suggestions"
        hidden={options.length === 0}
      >
        {options}
      </div>
      {mistake !== undefined && (
        <p class="mistake" role="alert">
          <Mark tone="error" /> {visible(mistake.message)}
          {fixesOf(mistake.text, mistake).map(([label, fixed]) => (
            <LinkButton key={label} onClick={() => submit(fixed)}>
              {label}
            </LinkButton>
          ))}
        </p>
      )}
    </search>
  );
}

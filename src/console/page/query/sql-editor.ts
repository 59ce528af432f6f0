/** The SQL editor. It is larger than the rest of the page, so it is loaded on demand. */

import {
  acceptCompletion,
  autocompletion,
  type Completion,
  type CompletionSource,
  closeCompletion,
  completionKeymap,
  selectedCompletionIndex,
} from "@codemirror/autocomplete";
import { defaultKeymap, history, historyKeymap } from "@codemirror/commands";
import { SQLDialect } from "@codemirror/lang-sql";
import { HighlightStyle, syntaxHighlighting } from "@codemirror/language";
import { drawSelection, EditorView, keymap } from "@codemirror/view";
import { tags } from "@lezer/highlight";
import { isCompleteWord, WORD } from "./complete-word.js";

const KEYWORDS =
  "select distinct from where group by having order asc desc limit offset as and or not in is null true false like " +
  "ilike between case when then else end cast filter over partition with union all join left on interval timestamp";

const COLORS = HighlightStyle.define([
  { tag: [tags.keyword, tags.null, tags.bool], color: "var(--accent)" },
  { tag: tags.string, color: "var(--good)" },
  { tag: tags.number, color: "var(--warn)" },
  { tag: tags.comment, color: "var(--muted)" },
]);

export interface SqlEditor {
  text(): string;
  replace(text: string): void;
  /** Inserts at the cursor, and focuses the editor. */
  insert(text: string): void;
  destroy(): void;
}

export interface EditorSettings {
  readonly parent: Element;
  readonly text: string;
  completions(): readonly Completion[];
  onChange(text: string): void;
  onRun(): void;
}

/** When Chromium itself replaces selected text, it adds inline styles, which the page's policy forbids. */
function replaceSelection(event: InputEvent, view: EditorView): boolean {
  // The editor's own selection may not have caught up with the browser's.
  const selection = getSelection();
  const range = selection?.rangeCount ? selection.getRangeAt(0) : undefined;
  if (event.inputType !== "insertText" || event.data === null || range === undefined || range.collapsed) return false;
  const from = view.posAtDOM(range.startContainer, range.startOffset);
  const changes = { from, to: view.posAtDOM(range.endContainer, range.endOffset), insert: event.data };
  view.dispatch({
    changes,
    selection: { anchor: from + view.state.toText(event.data).length },
    userEvent: "input.type",
  });
  return true;
}

export function createEditor({ parent, text, completions, onChange, onRun }: EditorSettings): SqlEditor {
  const keywords = KEYWORDS.split(" ").map((word) => ({ label: word.toUpperCase(), boost: -1 }));
  const run = (): boolean => {
    onRun();
    return true;
  };
  const options = (): readonly Completion[] => [...completions(), ...keywords];
  const complete: CompletionSource = (context) => {
    const word = context.matchBefore(WORD);
    return word === null && !context.explicit ? null : { from: word?.from ?? context.pos, options: options() };
  };
  const onEnter = (editor: EditorView): boolean => {
    const { head } = editor.state.selection.main;
    const before = editor.state.sliceDoc(editor.state.doc.lineAt(head).from, head);
    // A completion that the user has moved to is always meant.
    const isChosen = (selectedCompletionIndex(editor.state) ?? 0) > 0;
    if (
      isChosen ||
      !isCompleteWord(
        before,
        options().map(({ label }) => label),
      )
    )
      return acceptCompletion(editor);
    closeCompletion(editor);
    return false;
  };
  const view = new EditorView({
    parent,
    doc: text,
    extensions: [
      keymap.of([
        { key: "Mod-Enter", run },
        { key: "Tab", run: acceptCompletion },
        { key: "Enter", run: onEnter },
        ...completionKeymap.filter(({ key }) => key !== "Enter"),
        ...defaultKeymap,
        ...historyKeymap,
      ]),
      history(),
      drawSelection(),
      SQLDialect.define({ keywords: KEYWORDS }).language,
      syntaxHighlighting(COLORS),
      autocompletion({
        icons: false,
        defaultKeymap: false,
        override: [complete],
      }),
      EditorView.updateListener.of(({ docChanged, state }) => docChanged && onChange(state.doc.toString())),
      EditorView.lineWrapping,
      EditorView.domEventHandlers({ beforeinput: replaceSelection }),
      EditorView.contentAttributes.of({ "aria-label": "SQL" }),
      EditorView.cspNonce.of(document.querySelector<HTMLElement>("[nonce]")?.nonce ?? ""),
    ],
  });
  return {
    text: () => view.state.doc.toString(),
    replace: (insert) => view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert } }),
    insert(inserted) {
      view.dispatch(view.state.replaceSelection(inserted));
      view.focus();
    },
    destroy: () => view.destroy(),
  };
}

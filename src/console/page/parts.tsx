/** Small components that several pages use. */

import type { ComponentChildren, JSX } from "preact";
import type { NoteLines } from "../../job/note.js";
import { QuietButton } from "./controls.js";
import { bytes, duration, percent } from "./format.js";
import { params, setParams } from "./location.js";
import { flagsOf } from "./selection-links.js";
import { status } from "./status.js";
import { TimeRange, timeOptions } from "./time-range.js";
import { zoneName } from "./times.js";
import { copy } from "./toast.js";

export type Tone = "good" | "warn" | "bad" | "none";

interface Children {
  readonly children?: ComponentChildren;
}

/** Each tone has its own shape, so that it does not depend on color. */
export const Dot = ({ tone }: { readonly tone: Tone }): JSX.Element => <span class={`dot ${tone}`} />;

export const Verdict = (props: Children & { readonly tone: Tone; readonly headline: string }): JSX.Element => (
  <div class="page-verdict stack">
    <h1>
      <Dot tone={props.tone} />
      {props.headline}
    </h1>
    {props.children}
  </div>
);

export const Card = (props: Children & { readonly title: string; readonly note?: string | false }): JSX.Element => (
  <section class="card page-card">
    <header class="actions">
      <h2>{props.title}</h2>
      <span class="muted">{props.note}</span>
    </header>
    {props.children}
  </section>
);

/** A table that scrolls, also by keyboard, if it is wider than the screen. */
export const Grid = ({ label, children }: Children & { readonly label: string }): JSX.Element => (
  // biome-ignore lint/a11y/noNoninteractiveTabindex: a scrollable region must be focusable
  // biome-ignore lint/a11y/useSemanticElements: a fieldset is for form controls
  <div class="grid-scroll" tabIndex={0} role="group" aria-label={label}>
    <table class="grid">{children}</table>
  </div>
);

/** A name that starts with `>` is aligned right. */
export const Head = ({ names }: { readonly names: readonly string[] }): JSX.Element => (
  <thead>
    <tr>
      {names.map((name) => (
        <th key={name} scope="col" class={name.startsWith(">") ? "right" : ""}>
          {name.replace(/^>/, "")}
        </th>
      ))}
    </tr>
  </thead>
);

/** A table whose rows wrap on a phone, where each cell but the first has the name of its column. See {@link Head} for `names`. */
export function WrappingGrid(
  props: Children & { readonly label: string; readonly names: readonly string[] },
): JSX.Element {
  const { label, names, children } = props;
  const labels = names.map((name, index) => [`--column-${index + 1}`, JSON.stringify(name.replace(/^>/, ""))]);
  return (
    <div class="grid-wraps" style={Object.fromEntries(labels)}>
      <Grid label={label}>
        <Head names={names} />
        {children}
      </Grid>
    </div>
  );
}

export const CommandBox = ({ command }: { readonly command: string }): JSX.Element => (
  <div class="command-box inline">
    <code>{command}</code>
    <QuietButton onClick={() => copy(command, "Command")}>Copy</QuietButton>
  </div>
);

/** Keeps the line breaks of a SQL error, whose caret points at the mistake. */
export const Problem = ({ text }: { readonly text: string | undefined }): JSX.Element | null =>
  text === undefined ? null : (
    <pre class="page-problem" role="alert">
      {text}
    </pre>
  );

interface CaveatsProps {
  readonly missing?: string | undefined;
  readonly noteLines?: NoteLines | undefined;
}

/** What a command would print on stderr. */
export const Caveats = ({ missing, noteLines }: CaveatsProps): JSX.Element => (
  <>
    {missing !== undefined && (
      <p class="page-note">
        <b class="warn">Incomplete.</b> This result lacks {missing}.
      </p>
    )}
    {noteLines?.shown.map((note) => (
      <p key={note} class="page-note">
        {note}
      </p>
    ))}
    <MoreNotes class="page-note" notes={noteLines?.more ?? []} />
  </>
);

/** The notes that a command would only count. */
export const MoreNotes = (props: { readonly class?: string; readonly notes: readonly string[] }): JSX.Element | null =>
  props.notes.length === 0 ? null : (
    <details class={props.class}>
      <summary>{props.notes.length === 1 ? "1 more note" : `${props.notes.length} more notes`}</summary>
      {props.notes.map((note) => (
        <p key={note}>{note}</p>
      ))}
    </details>
  );

/** `isStalled` hatches the part that cannot be read. */
export const Meter = ({ share, isStalled }: { readonly share: number; readonly isStalled?: boolean }): JSX.Element => (
  <div class={isStalled ? "page-meter stalled" : "page-meter"}>
    <div style={{ width: percent(share) }} />
  </div>
);

interface ProgressProps {
  readonly doneBytes: number;
  readonly totalBytes: number;
  readonly elapsedMs: number;
}

export function ProgressText({ doneBytes, totalBytes, elapsedMs }: ProgressProps): JSX.Element {
  if (doneBytes === 0 || totalBytes === 0 || elapsedMs <= 0) return <span>Starting…</span>;
  if (doneBytes >= totalBytes) return <span>{bytes(totalBytes)} read, computing the result…</span>;
  const bytesPerMs = doneBytes / elapsedMs;
  return (
    <span>
      <b>{percent(doneBytes / totalBytes)}</b> of {bytes(totalBytes)}, {bytes(Math.round(bytesPerMs * 1000))}/s,{" "}
      {duration(Math.max(0, totalBytes - doneBytes) / bytesPerMs)} left
    </span>
  );
}

export interface Selection {
  readonly inputs: readonly string[];
  readonly since: string | undefined;
  readonly until: string | undefined;
  readonly tz?: string | undefined;
  readonly allowIncomplete: boolean;
}

/** Returns what {@link SelectionControls} has put in the URL. */
export const selection = ({ value } = params): Selection => ({
  inputs: value.getAll("in"),
  ...timeOptions("all"),
  allowIncomplete: value.has("gaps"),
});

/** The zone is always named, because a command would otherwise use that of its machine. */
export const selectionWords = (
  options: Omit<Selection, "inputs"> & { readonly accessLogs?: boolean | undefined },
): readonly string[] => [
  ...flagsOf({ since: options.since, until: options.until, tz: options.tz ?? zoneName() }),
  ...(options.accessLogs ? ["--access-logs"] : []),
  ...(options.allowIncomplete ? ["--allow-incomplete"] : []),
];

/** A link can select several inputs. Such a selection appears as one more option. */
export function SelectionControls(): JSX.Element {
  const { inputs, allowIncomplete } = selection();
  const chosen = inputs.join(", ");
  return (
    <>
      <select
        class="field"
        aria-label="Logs"
        value={chosen}
        onChange={(e) => setParams({ in: e.currentTarget.value, access: undefined })}
      >
        {[...new Set(["", ...status.value.inputs, chosen])].map((input) => (
          <option key={input} value={input}>
            {input || "All logs"}
          </option>
        ))}
      </select>
      <TimeRange fallback="all" />
      <label class="page-check">
        <input
          type="checkbox"
          checked={allowIncomplete}
          onChange={() => setParams({ gaps: allowIncomplete ? "" : "1" })}
        />
        Allow gaps
      </label>
    </>
  );
}

/** Alert on this: drafts a rule for the search, and replays it after each edit. It changes nothing by itself. */

import type { JSX, TargetedEvent } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import type { Backtest } from "../../../analysis/rules/backtest.js";
import { DAY_MS } from "../../../base/time-units.js";
import type { BacktestEvent } from "../../explore/analysis-routes.js";
import { counted, numberOf, visible } from "../format.js";
import { clusterCommand, commandLine, status } from "../status.js";
import { clockOf, dayOf, isoOf } from "../times.js";
import { copy } from "../toast.js";
import { Sparkline } from "./patterns-tab.js";
import type { FixedSearch } from "./use-search.js";
import { useAnswer } from "./use-stream.js";

type Draft = Readonly<Record<"name" | "side" | "lines" | "window" | "for" | "notify", string>>;

const USUAL_FACTOR = 4;
const MIN_THRESHOLD = 5;

/** A JSON string is a YAML string too, once the characters that YAML forbids are escaped. */
const yamlText = (text: string): string =>
  JSON.stringify(text).replace(
    /[\x7f-\x9f\u2028\u2029\ufffe\uffff]/g,
    (found) => `\\u${found.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );

const slugOf = (text: string): string =>
  text
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "-")
    .slice(0, 40)
    .replace(/^-|-$/g, "") || "my-alert";

function rulesOf(draft: Draft, text: string, sources: readonly string[]): string {
  const lines = [
    `name: ${yamlText(slugOf(draft.name))}`,
    `search: ${yamlText(text)}`,
    ...(sources.length === 0 ? [] : [`sources: [${sources.map(yamlText).join(", ")}]`]),
    `window: ${draft.window}`,
    `${draft.side}: ${Math.max(Number(draft.side === "below"), Number(draft.lines))}`,
    `for: ${draft.for}`,
    ...(draft.notify === "" ? [] : [`notify: [${yamlText(draft.notify)}]`]),
  ];
  return `rules:\n  - ${lines.join("\n    ")}\n`;
}

/** The median count of a window. */
function usualOf({ points }: Backtest): number {
  const values = points.flatMap(({ value }) => value ?? []).sort((left, right) => left - right);
  return values[values.length >> 1] ?? 0;
}

function outcomeOf(backtest: Backtest): string {
  const { episodes, from, until, error, unknown, note } = backtest;
  if (error !== null || from === null || until === null) return error ?? note ?? "";
  const span = [from, until]
    .map((time) => `${dayOf(Date.parse(time))} ${clockOf(Date.parse(time)).slice(0, 5)}`)
    .join(" to ");
  return [
    `It would ${episodes.length === 0 ? "not have fired" : `have fired ${counted(episodes.length, "time")}`} from ${span}.`,
    episodes.at(-1)?.resolvedAt === null ? "It would still be firing." : "",
    `The usual value is ${numberOf(usualOf(backtest))}.`,
    unknown === null ? "" : `The replay is incomplete: ${unknown}.`,
  ].join(" ");
}

function DraftForm({ draft, onChange }: { readonly draft: Draft; onChange(draft: Draft): void }): JSX.Element {
  const bind = (key: keyof Draft) => ({
    class: "field",
    value: draft[key],
    onInput: ({ currentTarget }: TargetedEvent<HTMLInputElement | HTMLSelectElement>) =>
      onChange({ ...draft, [key]: currentTarget.value }),
  });
  const select = (label: string, key: keyof Draft, values: readonly string[]): JSX.Element => (
    <label>
      {label}
      <select {...bind(key)}>
        {values.map((value) => (
          <option key={value}>{value}</option>
        ))}
      </select>
    </label>
  );
  return (
    <div class="draft">
      <label>
        Name <input {...bind("name")} />
      </label>
      {select("Fire", "side", ["above", "below"])}
      <label>
        Lines <input type="number" min={0} {...bind("lines")} />
      </label>
      {select("In", "window", ["1m", "5m", "15m", "1h"])}
      {select("For", "for", ["0", "2m", "5m", "15m"])}
      <label>
        Notify <input placeholder="receiver" {...bind("notify")} />
      </label>
    </div>
  );
}

export function AlertDialog({ search, onClose }: { readonly search: FixedSearch; onClose(): void }): JSX.Element {
  const text = search.text || "level:>=error";
  const [draft, setDraft] = useState<Draft>({
    name: slugOf(text),
    side: "above",
    lines: "",
    window: "5m",
    for: "2m",
    notify: "",
  });
  const { isLocal } = status.value;
  // The range stays as it was, although Live moves that of the search.
  const [{ inputs, until }] = useState(search);
  const sources = isLocal ? [] : inputs.map((input) => input.replace(/:$/, ""));
  const since = until && isoOf(Date.parse(until) - DAY_MS);
  // The name and the receiver do not affect the replay.
  const replayed = rulesOf({ ...draft, name: "", notify: "" }, text, []);
  const { answer, error } = useAnswer<BacktestEvent>("explore/backtest", { inputs, rules: replayed, since, until });
  const [backtest] = answer?.backtests ?? [];
  const [isProposed, setProposed] = useState(false);
  const dialog = useRef<HTMLDialogElement>(null);
  useEffect(() => dialog.current?.showModal(), []);
  useEffect(() => {
    if (backtest === undefined || isProposed) return;
    setProposed(true);
    const lines = String(Math.max(MIN_THRESHOLD, USUAL_FACTOR * usualOf(backtest)));
    setDraft((before) => ({ ...before, lines: before.lines || lines }));
  }, [backtest]);
  const [file, rules] = [`${slugOf(draft.name)}.yaml`, rulesOf(draft, text, sources)];
  const command = isLocal ? commandLine(["alerts", "test", file], inputs) : clusterCommand("alerts", "apply", file);
  const shown = isProposed ? backtest : undefined;
  return (
    <dialog class="alert-dialog" ref={dialog} onClose={onClose} aria-labelledby="alert-title">
      <h2 id="alert-title">Alert on this</h2>
      <DraftForm draft={draft} onChange={setDraft} />
      <p role="status">{visible(error ?? (shown === undefined ? "Replaying the last day…" : outcomeOf(shown)))}</p>
      <Sparkline values={shown?.points.map(({ value }) => value ?? 0) ?? [0]} limit={Number(draft.lines)} />
      <h3>1. Save as {file}</h3>
      <pre class="code">{rules}</pre>
      <h3>{isLocal ? "2. Test it. To run it, add sources and apply it to a cluster." : "2. Apply it"}</h3>
      <pre class="code">{command}</pre>
      <div class="actions">
        <span class="muted grow">Nothing changes until you apply it.</span>
        <button type="button" class="btn quiet" onClick={() => dialog.current?.close()}>
          Close
        </button>
        <button type="button" class="btn" onClick={() => copy(command, "Command")}>
          Copy command
        </button>
        <button type="button" class="btn primary" onClick={() => copy(rules, "YAML")}>
          Copy YAML
        </button>
      </div>
    </dialog>
  );
}

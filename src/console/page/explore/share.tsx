/** The buttons that take the view elsewhere: a link, a command, SQL, or an alert rule. */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { phraseTerm } from "../../../engine/front/search.js";
import type { CountsEvent } from "../../explore/model.js";
import { newDraft } from "../alerts/draft.js";
import { RuleDialog } from "../alerts/rule-dialog.js";
import { href, params } from "../location.js";
import { commandLine, status } from "../status.js";
import { rangeParams } from "../time-range.js";
import { copy } from "../toast.js";
import { SavedViews } from "./saved-views.js";
import type { FixedSearch, SearchResult } from "./use-search.js";
import type { Table } from "./use-table.js";
import { gapOf } from "./verdict.js";
import { view } from "./view.js";
import type { WhyQuestion } from "./why-tab.js";

const optionsOf = (values: Readonly<Record<string, string | undefined>>): readonly string[] =>
  Object.entries(values).flatMap(([name, value]) => (value === undefined ? [] : [`--${name}`, value]));

/** Returns the command that prints what the open tab shows. */
function commandOf({ text, inputs, since, until }: FixedSearch, question: WhyQuestion | undefined): string {
  const { tab, isLive, trace, traceRange } = view.value;
  // With -e, the text can be neither an option nor the name of a file.
  if (trace !== undefined) {
    return commandLine(
      ["search", "-e", phraseTerm(trace), ...optionsOf(traceRange ? rangeParams(traceRange) : {})],
      status.value.inputs,
    );
  }
  if (isLive) return commandLine(["tail", "-e", text], inputs);
  if (question === undefined) {
    const words = tab === "patterns" ? ["patterns", ...(text === "" ? [] : ["-e", text])] : ["search", "-e", text];
    return commandLine([...words, ...optionsOf({ since, until })], inputs);
  }
  const { text: matches, inputs: _, ...options } = question.body;
  const words = ["why", ...(matches === undefined ? [] : ["-e", matches]), ...optionsOf(options)];
  return commandLine(words, inputs);
}

function sqlOf({ condition, identity }: CountsEvent, { since, until }: FixedSearch): string {
  const range = since === undefined ? [] : [`_time >= TIMESTAMP '${since}'`, `_time < TIMESTAMP '${until}'`];
  const where = [...range, ...(condition === "true" ? [] : [condition])].join("\n  AND ") || "true";
  return view.value.tab === "patterns"
    ? `SELECT ${identity} AS pattern, _level, count(*) AS lines\nFROM records()\nWHERE ${where}\nGROUP BY ALL\nORDER BY lines DESC`
    : `SELECT _time, _level, _node, _file, _message\nFROM records()\nWHERE ${where}\nORDER BY _time DESC\nLIMIT 100`;
}

/** Returns the address of the view with its time range fixed. */
const linkOf = ({ since = "all", until }: FixedSearch): string =>
  new URL(href("explore", { since, until, live: undefined }, params.value), location.href).href;

interface ShareProps {
  readonly result: SearchResult;
  readonly question: WhyQuestion | undefined;
  readonly table: Table;
}

export function Share({ result, question, table }: ShareProps): JSX.Element {
  const [isDrafting, setDrafting] = useState(false);
  const search = result.isCurrent ? result.search : undefined;
  const counts = result.isCounted ? result.counts : undefined;
  const gaps = result.counts && gapOf(result.counts.coverage) ? "1" : undefined;
  const button = (label: string, onClick: (search: FixedSearch) => void, isReady = true): JSX.Element => (
    <button
      type="button"
      class="btn quiet"
      disabled={search === undefined || !isReady}
      onClick={() => search && onClick(search)}
    >
      {label}
    </button>
  );
  // The chart has its own link to Query, which offers its command.
  const isChart = view.value.tab === "chart";
  const isCommandReady = !isChart && (view.value.tab !== "why" || question !== undefined);
  return (
    <div class="share-buttons">
      <SavedViews table={table} />
      {button("Copy link", (fixed) => copy(linkOf(fixed), "Link"))}
      {button("Copy command", (fixed) => copy(commandOf(table.search ?? fixed, question), "Command"), isCommandReady)}
      {button(
        "Open as SQL",
        (fixed) => counts && location.assign(href("query", { sql: sqlOf(counts, fixed), in: fixed.inputs, gaps })),
        counts !== undefined && !isChart,
      )}
      {button("Alert on this", () => setDrafting(true))}
      {isDrafting && search && (
        <RuleDialog
          initial={newDraft(search.text || "level:>=error", false, status.value.isLocal ? [] : search.inputs)}
          files={search.inputs}
          until={search.until}
          onClose={() => setDrafting(false)}
        />
      )}
    </div>
  );
}

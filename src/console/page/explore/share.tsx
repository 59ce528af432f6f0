/** The buttons that take the view elsewhere: a link, a command, SQL, or an alert rule. */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { SearchSelection } from "../../../charts/line-selection.js";
import { newDraft } from "../alerts/draft.js";
import { RuleDialog } from "../alerts/rule-dialog.js";
import { QuietButton } from "../controls.js";
import { href, params } from "../location.js";
import { flagsOf, searchCommand } from "../selection-links.js";
import { commandLine, status } from "../status.js";
import { zoneName } from "../times.js";
import { copy } from "../toast.js";
import { SavedViews } from "./saved-views.js";
import type { SearchResult } from "./use-search.js";
import type { Table } from "./use-table.js";
import { gapOf } from "./verdict.js";
import { traceSelection, view } from "./view.js";
import type { WhyQuestion } from "./why-tab.js";

/** Returns the command that prints what the open tab shows, or undefined until its parts have arrived. */
function commandOf(
  { search, sort, first }: Table,
  question: WhyQuestion | undefined,
  hasGaps: boolean,
): string | undefined {
  const [{ tab, isLive }, trace] = [view.value, traceSelection()];
  if (trace !== undefined) return searchCommand("search", trace);
  // The chart has its own link to Query, which offers its command.
  if (search === undefined || tab === "chart") return undefined;
  const zone = flagsOf({ tz: zoneName() });
  if (isLive) return commandLine(["tail", "-e", search.text, ...zone], search.inputs);
  if (tab === "patterns") return searchCommand("patterns", search);
  if (tab === "why") {
    if (question === undefined) return undefined;
    const { text, inputs, ...options } = question.body;
    return commandLine(
      ["why", ...(text === undefined ? [] : ["-e", text]), ...flagsOf({ ...options, tz: zoneName() })],
      inputs,
    );
  }
  if (/^-?_time$/.test(sort)) return searchCommand("search", search);
  // A search prints only in the order of time.
  const sql =
    first?.sql && `SELECT _time, _level, _file, _raw FROM records() WHERE ${first.sql.where} ${first.sql.orderBy}`;
  return sql && commandLine(["query", sql, ...zone, ...(hasGaps ? ["--allow-incomplete"] : [])], search.inputs);
}

/** `identity` is the SQL of a pattern. */
function sqlOf({ search, condition = "true", first }: Table, identity: string): string {
  const { since, until } = search ?? {};
  const range = since === undefined ? [] : [`_time >= TIMESTAMP '${since}'`, `_time < TIMESTAMP '${until}'`];
  const where =
    first?.sql?.where ?? ([...range, ...(condition === "true" ? [] : [condition])].join("\n  AND ") || "true");
  return view.value.tab === "patterns"
    ? `SELECT ${identity} AS pattern, _level, count(*) AS lines\nFROM records()\nWHERE ${where}\nGROUP BY ALL\nORDER BY lines DESC`
    : `SELECT _time, _level, _node, _file, _message\nFROM records()\nWHERE ${where}\n${first?.sql?.orderBy ?? "ORDER BY _time DESC"}`;
}

/** Returns the address of the view with its time range fixed. */
const linkOf = ({ since = "all", until }: SearchSelection): string =>
  new URL(href("explore", { since, until, live: undefined }, params.value), location.href).href;

export interface ShareProps {
  readonly result: SearchResult;
  readonly question: WhyQuestion | undefined;
  readonly table: Table;
}

export function Share({ result, question, table }: ShareProps): JSX.Element {
  const [isDrafting, setDrafting] = useState(false);
  const search = table.isCurrent ? table.search : undefined;
  const counts = result.isCounted ? result.counts : undefined;
  const gaps = result.counts && gapOf(result.counts.coverage) ? "1" : undefined;
  const button = (label: string, onClick: (search: SearchSelection) => void, isReady = true): JSX.Element => (
    <QuietButton disabled={search === undefined || !isReady} onClick={() => search && onClick(search)}>
      {label}
    </QuietButton>
  );
  const command = commandOf(table, question, gaps !== undefined);
  return (
    <div class="share-buttons">
      <SavedViews table={table} />
      {button("Copy link", (fixed) => copy(linkOf(result.search ?? fixed), "Link"))}
      {button("Copy command", () => copy(command ?? "", "Command"), command !== undefined)}
      {button(
        "Open as SQL",
        (fixed) =>
          counts && location.assign(href("query", { sql: sqlOf(table, counts.identity), in: fixed.inputs, gaps })),
        counts !== undefined && table.condition !== undefined && view.value.tab !== "chart",
      )}
      {button("Alert on this", () => setDrafting(true))}
      {isDrafting && search && (
        <RuleDialog
          initial={newDraft(
            search.text || "level:>=error",
            false,
            status.value.isLocal ? [] : search.inputs,
            zoneName(),
          )}
          files={search.inputs}
          until={result.search?.until}
          onClose={() => setDrafting(false)}
        />
      )}
    </div>
  );
}

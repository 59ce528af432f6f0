/** The logs of each source, with their sizes, times, formats and nodes. */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { groupByLog, type LogFiles, totalsOf } from "../../../base/log-totals.js";
import type { ListedFile, SourceListing } from "../../../service/operations/sources.js";
import { QuietButton } from "../controls.js";
import { bytes, count, counted, listed, visible } from "../format.js";
import { href } from "../location.js";
import { Card, Caveats, Problem, WrappingGrid } from "../parts.js";
import type { Polled } from "../requests.js";
import { status } from "../status.js";
import { stampOf, zoneName } from "../times.js";
import { usePolled } from "../use-polled.js";
import { health } from "./health.js";

/** Listing samples every file, so it is repeated only rarely, or when a node comes or goes. */
const POLL_MS = 30_000;
const ROWS_PER_PAGE = 25;

export const useSources = (): Polled<SourceListing> =>
  usePolled("sources", POLL_MS, [...health.value.members.map(({ state }) => state), ...status.value.inputs].join());

export const totalBytes = (files: readonly ListedFile[]): number => files.reduce((sum, file) => sum + file.bytes, 0);

export function SourcesPage(): JSX.Element {
  const { value, error } = useSources();
  const { inputs, isLocal } = status.value;
  const sources = isLocal ? inputs : [...new Set(inputs.map((input) => input.replace(/:.*/s, ":")))];
  return (
    <div class="page stack">
      <h1>Sources</h1>
      <Problem text={error} />
      <Caveats noteLines={{ shown: value?.notes ?? [], more: [] }} />
      {sources.length === 0 && (
        <p class="page-empty">
          There are no logs yet. <a href={href("overview")}>Overview</a> shows how to add some.
        </p>
      )}
      {value === undefined
        ? error === undefined && <p class="page-empty">Listing the files…</p>
        : sources.map((name) => <Source key={name} name={name} files={value.files.filter((f) => f.source === name)} />)}
    </div>
  );
}

const Links = ({ inputs, label }: { readonly inputs: readonly string[]; readonly label: string }): JSX.Element => (
  <span class="source-links">
    {["Explore", "Query", "Report"].map((page) => (
      <a key={page} href={href(page.toLowerCase(), { in: inputs })} aria-label={`${page} ${label}`}>
        {page}
      </a>
    ))}
  </span>
);

const timeText = (time: string | null): string => (time === null ? "" : stampOf(Date.parse(time)).slice(0, 19));

/** For example, `40 files, 1.2 GiB (800.0 MiB from kept logs), back to 2026-03-01 00:00:02 UTC`. */
function summaryOf(files: readonly ListedFile[]): string {
  const totals = totalsOf(files);
  const kept = totals.keptBytes === 0 ? "" : ` (${bytes(totals.keptBytes)} from kept logs)`;
  const since = totals.firstTime === null ? "" : `, back to ${timeText(totals.firstTime)} ${zoneName()}`;
  return `${counted(files.length, "file")}, ${bytes(totals.bytes)}${kept}${since}`;
}

function Source({ name, files }: { readonly name: string; readonly files: readonly ListedFile[] }): JSX.Element {
  const [limit, setLimit] = useState(ROWS_PER_PAGE);
  const [isByFile, setByFile] = useState(false);
  const { inputs, isLocal } = status.value;
  const { absent, lacking } = health.value;
  const title = isLocal ? name : name.slice(0, -1);
  const lost = absent.filter(({ sources }) => sources.some((source) => source.name === title)).map((node) => node.name);
  const hasKept = files.some(({ kept, holders }) => kept && holders.some((holder) => lost.includes(holder)));
  const rows = groupByLog(files, ({ input, log }) => ({ name: input, log: isByFile ? input : log }));
  return (
    <Card title={title} note={summaryOf(files)}>
      <p class="page-tools actions">
        <Links inputs={isLocal ? [name] : inputs.filter((input) => input.startsWith(name))} label={title} />
        {(isByFile || rows.length < files.length) && (
          <QuietButton onClick={() => setByFile(!isByFile)}>
            {isByFile ? "Group rotated files" : "Show every file"}
          </QuietButton>
        )}
        {lacking.includes(title) && (
          <b class="bad">
            The files of {listed(lost)} are missing{hasKept ? ", except for kept logs" : ""}.
          </b>
        )}
      </p>
      {rows.length > 0 && <Logs label={`Files of ${title}`} rows={rows.slice(0, limit)} />}
      {rows.length > limit && (
        <p class="page-tools actions">
          <QuietButton onClick={() => setLimit(limit * 4)}>
            Show more ({count(rows.length - limit)} remaining)
          </QuietButton>
        </p>
      )}
    </Card>
  );
}

function Logs({
  label,
  rows,
}: {
  readonly label: string;
  readonly rows: readonly LogFiles<ListedFile>[];
}): JSX.Element {
  const { isLocal } = status.value;
  const figures = [">Files", ">Size", `>First line (${zoneName()})`, `>Last line (${zoneName()})`];
  return (
    <WrappingGrid label={label} names={["Log", "Format", ...(isLocal ? [] : ["Nodes"]), ...figures, ">Open in"]}>
      <tbody>
        {rows.map(({ current: { input }, holders, files, ...log }) => (
          <tr key={`${input} ${holders}`}>
            <td class="mono wide">{visible(input)}</td>
            <td>{log.format}</td>
            {!isLocal && <td>{listed(holders) || <b class="bad">missing</b>}</td>}
            <td class="right">{count(files.length)}</td>
            <td class="right">{bytes(log.bytes)}</td>
            <td class="right">{timeText(log.firstTime)}</td>
            <td class="right">{timeText(log.lastTime)}</td>
            <td class="right">
              <Links inputs={[...new Set(files.map((file) => file.input))]} label={input} />
            </td>
          </tr>
        ))}
      </tbody>
    </WrappingGrid>
  );
}

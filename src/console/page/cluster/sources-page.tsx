/** The files of each source, with their sizes, formats and nodes. */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { ListedFile, SourceListing } from "../../routes/sources.js";
import { bytes, count, counted, listed, visible } from "../format.js";
import { href } from "../location.js";
import { Button, Card, Caveats, Grid, Head, Problem } from "../parts.js";
import { type Polled, usePolled } from "../requests.js";
import { status } from "../status.js";
import { health } from "./health.js";

/** Listing samples every file, so it is repeated only rarely, or when a node comes or goes. */
const POLL_MS = 30_000;
const FILES_PER_PAGE = 25;

export const useSources = (): Polled<SourceListing> =>
  usePolled("sources", POLL_MS, [...health.value.members.map(({ state }) => state), ...status.value.inputs].join());

export const totalBytes = (files: readonly ListedFile[]): number => files.reduce((sum, file) => sum + file.bytes, 0);

export function SourcesPage(): JSX.Element {
  const { value, error } = useSources();
  const { inputs, isLocal } = status.value;
  const sources = isLocal ? inputs : [...new Set(inputs.map((input) => input.replace(/:.*/s, ":")))];
  return (
    <div class="page">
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

function Source({ name, files }: { readonly name: string; readonly files: readonly ListedFile[] }): JSX.Element {
  const [limit, setLimit] = useState(FILES_PER_PAGE);
  const { inputs, isLocal } = status.value;
  const { absent, lacking } = health.value;
  const title = isLocal ? name : name.slice(0, -1);
  const lost = absent.filter(({ sources }) => sources.some((source) => source.name === title));
  return (
    <Card title={title} note={`${counted(files.length, "file")}, ${bytes(totalBytes(files))}`}>
      <p class="page-tools">
        <Links inputs={isLocal ? [name] : inputs.filter((input) => input.startsWith(name))} label={title} />
        {lacking.includes(title) && (
          <b class="bad">The files of {listed(lost.map((node) => node.name))} are missing.</b>
        )}
      </p>
      {files.length > 0 && (
        <Grid label={`Files of ${title}`}>
          <Head names={["File", "Format", ...(isLocal ? [] : ["Nodes"]), ">Size", ">Open in"]} />
          <tbody>
            {files.slice(0, limit).map((file) => (
              <tr key={`${file.input} ${file.holders}`}>
                <td class="mono wide">{visible(file.input)}</td>
                <td>{file.format}</td>
                {!isLocal && <td>{listed(file.holders) || <b class="bad">missing</b>}</td>}
                <td class="right">{bytes(file.bytes)}</td>
                <td class="right">
                  <Links inputs={[file.input]} label={file.input} />
                </td>
              </tr>
            ))}
          </tbody>
        </Grid>
      )}
      {files.length > limit && (
        <p class="page-tools">
          <Button onClick={() => setLimit(limit * 4)}>Show more ({count(files.length - limit)} remaining)</Button>
        </p>
      )}
    </Card>
  );
}

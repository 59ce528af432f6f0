/** The header of the table, and its Columns and Download menus. */

import type { JSX } from "preact";
import { messageOf, request } from "../api.js";
import { Checkbox, Icon } from "../controls.js";
import { percent, visible } from "../format.js";
import { setParams } from "../location.js";
import { MenuItem, Popover } from "../popover.js";
import { save } from "../save.js";
import { toast } from "../toast.js";
import { absentColumn, labelOf } from "./columns.js";
import { LEVEL_WIDTH, type RowStyle, timeWidth } from "./line-row.js";
import type { Table } from "./use-table.js";
import { columnsParam, view } from "./view.js";

const DOWNLOADS = [
  { output: "csv", label: "CSV", content: "these columns", file: "lines.csv" },
  { output: "ndjson", label: "NDJSON", content: "all fields", file: "lines.ndjson" },
  { output: "text", label: "Text", content: "the original lines", file: "lines.log" },
] as const;

/** A click sorts by a column, with the largest number or the latest time first. Another click reverses the order. */
export function TableHead({ sort, style }: { readonly sort: string; readonly style: RowStyle }): JSX.Element {
  const head = (name: string, width: number | undefined, isText: boolean, isNumeric = false): JSX.Element => {
    const order = sort === name ? "ascending" : sort === `-${name}` ? "descending" : undefined;
    const next = order === "descending" || (order === undefined && isText) ? name : `-${name}`;
    return (
      <span key={name} class={isNumeric ? "cell is-number" : "cell"} style={{ width: width && `${width}ch` }}>
        <button type="button" class="clip" aria-pressed={order !== undefined} onClick={() => setParams({ sort: next })}>
          {visible(labelOf(name))}
          {order !== undefined && <span aria-hidden="true">{order === "ascending" ? " ↑" : " ↓"}</span>}
          {order !== undefined && <span class="sr">, {order}</span>}
        </button>
      </span>
    );
  };
  return (
    <fieldset class="table-head wide-only" aria-label="Sort by">
      {head("_time", timeWidth(style), false)}
      {head("_level", LEVEL_WIDTH, false)}
      {style.nodeWidth !== undefined && head("_node", style.nodeWidth, true)}
      {style.columns?.map(({ name, width, isNumeric }) => head(name, width, !isNumeric, isNumeric))}
      {head("_message", undefined, true)}
    </fieldset>
  );
}

export function ColumnsMenu({ table: { columns, available } }: { readonly table: Table }): JSX.Element {
  const names = columns.map(({ name }) => name);
  const choose = (chosen: readonly string[] | undefined): void =>
    setParams({ cols: columnsParam(chosen) }, { replace: true });
  const absent = names.filter((name) => !available.some((one) => one.name === name)).map(absentColumn);
  const label = [<Icon key="icon" path="M2 3h12v10H2ZM6 3v10M10 3v10" />, "Columns"];
  return (
    <Popover class="btn quiet wide-only" alignsEnd label={label}>
      <p class="menu-title caption">Columns, and how many of the first lines have them</p>
      {[...available, ...absent].map(({ name, share }) => (
        <Checkbox key={name} value={name} chosen={names} onChange={choose}>
          <code class="clip">{visible(labelOf(name))}</code>
          <small>{percent(share)}</small>
        </Checkbox>
      ))}
      {view.value.columns !== undefined && (
        <button type="button" class="menu-end" onClick={() => choose(undefined)}>
          Use the suggested columns
        </button>
      )}
    </Popover>
  );
}

export function DownloadMenu({ table: { search, isCurrent, sort, columns } }: { readonly table: Table }): JSX.Element {
  const download = async ({ output, file }: (typeof DOWNLOADS)[number]): Promise<void> => {
    toast("Preparing the download…");
    const response = await request("explore/download", {
      ...search,
      sort,
      output,
      columns: columns.map(({ name }) => name),
    });
    await save(file, await response.blob());
    const [missing, notes] = ["Missing", "Notes"].map((name) => response.headers.get(`Logmr-${name}`));
    // A header may be cut off within an escape.
    const decoded = (text: string): string =>
      new URLSearchParams(`=${text.replace(/[+&]/g, encodeURIComponent)}`).get("") ?? "";
    toast(
      missing
        ? `The download lacks ${decoded(missing)}.`
        : notes
          ? `Saved ${file}, but ${decoded(notes)}.`
          : `Saved ${file}.`,
    );
  };
  const label = [
    <Icon key="icon" path="M8 2v8M4.5 6.5 8 10l3.5-3.5M3 13.5h10" />,
    <span key="text" class="wide-text">
      Download
    </span>,
  ];
  return (
    <Popover class="btn quiet" alignsEnd label={label}>
      <p class="menu-title caption">All matching lines, in this order</p>
      {DOWNLOADS.map((choice) => (
        <MenuItem
          key={choice.output}
          disabled={!isCurrent}
          onClick={() => download(choice).catch((error) => toast(messageOf(error)))}
        >
          {choice.label} <small>{choice.content}</small>
        </MenuItem>
      ))}
    </Popover>
  );
}

/** The row of controls: sources, search, time range and Live. */

import type { JSX, TargetedEvent, TargetedSubmitEvent } from "preact";
import { counted, visible } from "../format.js";
import { setParams } from "../location.js";
import { status } from "../status.js";
import { Popover } from "./parts.js";
import { SearchBox } from "./search-box.js";
import { dayOf, isLong, spanOf, stampOf } from "./times.js";
import type { SearchResult } from "./use-search.js";
import { setRange, toggleLive, view } from "./view.js";

const RANGES: ReadonlyMap<string, string> = new Map([
  ["5m", "Last 5 minutes"],
  ["15m", "Last 15 minutes"],
  ["1h", "Last hour"],
  ["6h", "Last 6 hours"],
  ["24h", "Last 24 hours"],
  ["7d", "Last 7 days"],
  ["30d", "Last 30 days"],
  ["all", "All time"],
]);
const MAX_NAMED_INPUTS = 3;

export const rangeLabel = (since: string): string => RANGES.get(since) ?? `Since ${since}`;

const inputName = (input: string): string => visible(input.replace(/:$/, ""));

function Sources(): JSX.Element {
  const all = status.value.inputs;
  const chosen = view.value.inputs;
  const toggle = (input: string): void => {
    const next = chosen.includes(input) ? chosen.filter((other) => other !== input) : [...chosen, input];
    setParams({ in: next.length === all.length && all.every((one) => next.includes(one)) ? undefined : next });
  };
  const names = chosen.map((input) => inputName(input).replace(/.*\/(?=.)/, "")).join(", ");
  const label = chosen.length > MAX_NAMED_INPUTS ? counted(chosen.length, "source") : names;
  return (
    <Popover
      class="btn menu"
      label={
        <span class="clip">
          {[
            <span key="in" class="muted">
              In{" "}
            </span>,
            label,
          ]}
        </span>
      }
    >
      {[...new Set([...all, ...chosen])].map((input) => (
        <label key={input}>
          <input
            type="checkbox"
            checked={chosen.includes(input)}
            disabled={chosen.length === 1 && chosen.includes(input)}
            onChange={() => toggle(input)}
          />
          {inputName(input)}
        </label>
      ))}
    </Popover>
  );
}

function TimeRange({ result: { start } }: { readonly result: SearchResult }): JSX.Element {
  const { since, until } = view.value;
  const range = start?.range ?? undefined;
  const fixed = range && `${isLong(range) ? "" : `${dayOf(range.sinceMs)} `}${spanOf(range)}`;
  const label = start?.hasTimes === false ? rangeLabel("all") : until === undefined ? rangeLabel(since) : fixed;
  const choose = ({ currentTarget }: TargetedEvent<HTMLElement>, from: string, to?: string): void => {
    const details = currentTarget.closest("details");
    details?.removeAttribute("open");
    details?.querySelector("summary")?.focus();
    setRange(from, to);
  };
  const submit = (event: TargetedSubmitEvent<HTMLFormElement>): void => {
    event.preventDefault();
    const [from = "", to] = [...new FormData(event.currentTarget).values()].map((value) => String(value).trim());
    choose(event, from, to || undefined);
  };
  const field = (name: string, ms: number | undefined): JSX.Element => (
    <label>
      {name}
      <input
        class="field"
        name={name}
        key={ms}
        required={name === "From"}
        defaultValue={ms === undefined ? "" : stampOf(ms).slice(0, 19)}
      />
    </label>
  );
  return (
    <Popover class="btn menu" label={<span class="clip">{label ?? "Time range"}</span>}>
      {[...RANGES].map(([value, name]) => (
        <button type="button" key={value} aria-pressed={value === since} onClick={(event) => choose(event, value)}>
          {name}
        </button>
      ))}
      <form onSubmit={submit}>
        {field("From", range?.sinceMs)}
        {field("To", range?.untilMs)}
        <button type="submit" class="btn">
          Apply
        </button>
      </form>
    </Popover>
  );
}

export const SearchBar = ({ result }: { readonly result: SearchResult }): JSX.Element => (
  <div class="search-bar">
    <Sources />
    <SearchBox result={result} />
    <TimeRange result={result} />
    <button type="button" class="btn" role="switch" aria-checked={view.value.isLive} onClick={toggleLive}>
      <i class="switch" />
      Live
    </button>
  </div>
);

/** The row of controls: sources, search, time range and Live. */

import type { JSX } from "preact";
import { counted, visible } from "../format.js";
import { setParams } from "../location.js";
import { Popover } from "../popover.js";
import { status } from "../status.js";
import { TimeRange } from "../time-range.js";
import { SearchBox } from "./search-box.js";
import type { SearchResult } from "./use-search.js";
import { DEFAULT_SINCE, setRange, toggleLive, view } from "./view.js";

const MAX_NAMED_INPUTS = 3;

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

export const SearchBar = ({ result }: { readonly result: SearchResult }): JSX.Element => (
  <div class="search-bar">
    <Sources />
    <SearchBox result={result} />
    <TimeRange
      fallback={DEFAULT_SINCE}
      range={result.start?.range}
      isIgnored={result.start?.hasTimes === false}
      onChange={setRange}
    />
    <button type="button" class="btn" role="switch" aria-checked={view.value.isLive} onClick={toggleLive}>
      <i class="switch" />
      Live
    </button>
  </div>
);

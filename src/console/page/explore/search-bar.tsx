/** The row of controls: sources, search, time range and Live. */

import type { JSX } from "preact";
import { Button, Checkbox } from "../controls.js";
import { counted, visible } from "../format.js";
import { setParams } from "../location.js";
import { MenuLabel, Popover } from "../popover.js";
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
  const choose = (next: readonly string[]): void => {
    setParams({ in: next.length === all.length && all.every((one) => next.includes(one)) ? undefined : next });
  };
  const isOnly = (input: string): boolean => chosen.length === 1 && chosen.includes(input);
  const names = chosen.map((input) => inputName(input).replace(/.*\/(?=.)/, "")).join(", ");
  const label = chosen.length > MAX_NAMED_INPUTS ? counted(chosen.length, "source") : names;
  return (
    <Popover class="btn menu" label={<MenuLabel name="In" value={label} />}>
      {[...new Set([...all, ...chosen])].map((input) => (
        <Checkbox key={input} value={input} chosen={chosen} disabled={isOnly(input)} onChange={choose}>
          {inputName(input)}
        </Checkbox>
      ))}
    </Popover>
  );
}

export const SearchBar = ({ result }: { readonly result: SearchResult }): JSX.Element => (
  <div class="search-bar inline">
    <Sources />
    <SearchBox result={result} />
    <TimeRange
      fallback={DEFAULT_SINCE}
      range={result.start?.range}
      isIgnored={result.start?.hasTimes === false}
      onChange={setRange}
    />
    <Button role="switch" aria-checked={view.value.isLive} onClick={toggleLive}>
      <i class="switch" />
      Live
    </Button>
  </div>
);

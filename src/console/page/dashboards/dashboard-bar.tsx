/** The controls that all panels share: the variables, the filter, the comparison and the time range. */

import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import type { Dashboard } from "../../../job/dashboard.js";
import type { ValuesEvent } from "../../dashboards/model.js";
import { CompareMenu } from "../charts/time-controls.js";
import { SearchIcon } from "../controls.js";
import { useWindowEvent } from "../effects.js";
import { visible } from "../format.js";
import { params, setParams } from "../location.js";
import { MenuItem, MenuLabel, Popover } from "../popover.js";
import { TimeRange } from "../time-range.js";
import { defaultSince, type Panels, variableParam } from "./use-panels.js";

function Variable({ name, found }: { readonly name: string; readonly found: ValuesEvent | undefined }): JSX.Element {
  const chosen = params.value.get(variableParam(name)) ?? "";
  const label = <MenuLabel name={visible(name)} value={visible(chosen) || "all"} />;
  return (
    <Popover class={chosen === "" ? "btn menu" : "btn menu is-set"} label={label}>
      {[...new Set(["", ...(found?.values ?? []), chosen])].map((value) => (
        <MenuItem
          key={value}
          aria-pressed={value === chosen}
          onClick={() => setParams({ [variableParam(name)]: value })}
        >
          <span class="clip">{visible(value) || "All"}</span>
        </MenuItem>
      ))}
      {found?.hasMore && <p>These are the most frequent values. For another, use the filter.</p>}
    </Popover>
  );
}

function Filter({ onRepeat }: { onRepeat(): void }): JSX.Element {
  const text = params.value.get("q") ?? "";
  const input = useRef<HTMLInputElement>(null);
  useEffect(() => {
    if (input.current !== null) input.current.value = text;
  }, [text]);
  useWindowEvent("keydown", (event) => {
    const isTyping = event.target instanceof Element && event.target.closest("input, textarea, select, dialog");
    if (event.key !== "/" || isTyping || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    input.current?.focus();
  });
  const onKeyDown = ({ key, isComposing }: KeyboardEvent): void => {
    const typed = input.current?.value.trim();
    if (key !== "Enter" || isComposing) return;
    if (typed === text) onRepeat();
    else setParams({ q: typed });
  };
  return (
    <search class="search-box">
      <div class="search-field">
        <SearchIcon />
        <input
          ref={input}
          aria-label="Filter"
          placeholder="Filter all panels, such as node:web-2"
          autocomplete="off"
          autocapitalize="off"
          spellcheck={false}
          onKeyDown={onKeyDown}
        />
        <kbd>/</kbd>
      </div>
    </search>
  );
}

export const DashboardBar = ({
  dashboard,
  loaded,
}: {
  readonly dashboard: Dashboard;
  readonly loaded: Panels;
}): JSX.Element => (
  <div class="search-bar inline">
    {dashboard.variables?.map((name) => (
      <Variable key={name} name={name} found={loaded.values.get(name)} />
    ))}
    <Filter onRepeat={loaded.refresh} />
    <CompareMenu />
    <TimeRange fallback={defaultSince(dashboard)} range={loaded.frame?.range} />
  </div>
);

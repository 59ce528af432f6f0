/** The controls that all panels share: the variables, the filter, the comparison and the time range. */

import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import type { Dashboard } from "../../../job/dashboard.js";
import type { ValuesEvent } from "../../dashboards/model.js";
import { CompareMenu } from "../charts/time-controls.js";
import { visible } from "../format.js";
import { params, setParams } from "../location.js";
import { closePopover, Popover } from "../popover.js";
import { TimeRange } from "../time-range.js";
import { defaultSince, type Panels, variableParam } from "./use-panels.js";

function Variable({ name, found }: { readonly name: string; readonly found: ValuesEvent | undefined }): JSX.Element {
  const chosen = params.value.get(variableParam(name)) ?? "";
  const label = (
    <span class="clip">
      <span class="muted">{visible(name)}</span> {visible(chosen) || "all"}
    </span>
  );
  return (
    <Popover class={chosen === "" ? "btn menu" : "btn menu is-set"} label={label}>
      {[...new Set(["", ...(found?.values ?? []), chosen])].map((value) => (
        <button
          type="button"
          key={value}
          aria-pressed={value === chosen}
          onClick={({ currentTarget }) => {
            closePopover(currentTarget);
            setParams({ [variableParam(name)]: value });
          }}
        >
          <span class="clip">{visible(value) || "All"}</span>
        </button>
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
  useEffect(() => {
    const onKey = (event: KeyboardEvent): void => {
      const isTyping = event.target instanceof Element && event.target.closest("input, textarea, select, dialog");
      if (event.key !== "/" || isTyping || event.ctrlKey || event.metaKey) return;
      event.preventDefault();
      input.current?.focus();
    };
    addEventListener("keydown", onKey);
    return () => removeEventListener("keydown", onKey);
  }, []);
  const onKeyDown = ({ key, isComposing }: KeyboardEvent): void => {
    const typed = input.current?.value.trim();
    if (key !== "Enter" || isComposing) return;
    if (typed === text) onRepeat();
    else setParams({ q: typed });
  };
  return (
    <search class="search-box">
      <div class="search-field">
        <svg viewBox="0 0 16 16" aria-hidden="true">
          <path d="M11 11l3 3M12 7A5 5 0 1 1 2 7a5 5 0 0 1 10 0" />
        </svg>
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
  <div class="search-bar">
    {dashboard.variables?.map((name) => (
      <Variable key={name} name={name} found={loaded.values.get(name)} />
    ))}
    <Filter onRepeat={loaded.refresh} />
    <CompareMenu />
    <TimeRange fallback={defaultSince(dashboard)} range={loaded.frame?.range} />
  </div>
);

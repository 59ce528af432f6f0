/** The keyboard shortcuts of the Explore page. */

import { go, toggleLive, view } from "./view.js";

/** Moves the focus to the next or the previous row, starting from the first visible one. */
function moveRow(step: number): void {
  const rows = [...document.querySelectorAll<HTMLElement>(".explore .pane:not([inert]) button.row")];
  const current = document.activeElement?.closest("li, button.row");
  const index = rows.findIndex(
    (row) => current?.contains(row) === true || current?.closest(".detail")?.previousElementSibling === row,
  );
  const start = rows.find((row) => row.closest(".is-anchor") !== null) ?? rows.find((row) => row.tabIndex === 0);
  const row = index < 0 ? start : rows[index + step];
  row?.focus({ preventScroll: true });
  row?.scrollIntoView({ block: "nearest" });
}

/** Closes the innermost thing that is open. */
function goBack(): void {
  const row = document.querySelector<HTMLElement>('.explore .pane:not([inert]) .row[aria-expanded="true"]');
  if (view.value.anchor !== undefined) go({});
  else {
    row?.click();
    row?.focus();
  }
}

export function onShortcut(event: KeyboardEvent): void {
  const { key, target, ctrlKey, metaKey, altKey, defaultPrevented } = event;
  if (ctrlKey || metaKey || altKey || defaultPrevented || !(target instanceof Element)) return;
  if (target.closest("dialog") !== null || (key !== "Escape" && target.matches("input, select, textarea"))) return;
  const isOnRow = target.matches(".row");
  if (key === "/") document.getElementById("search")?.focus();
  else if (key === "j" || (isOnRow && key === "ArrowDown")) moveRow(1);
  else if (key === "k" || (isOnRow && key === "ArrowUp")) moveRow(-1);
  else if (key === "Escape") goBack();
  else if (key.toLowerCase() === "l") toggleLive();
  else return;
  event.preventDefault();
}

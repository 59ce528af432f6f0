/** Brief confirmations, and copying to the clipboard. */

import { signal } from "@preact/signals";
import type { JSX } from "preact";

const SHOWN_MS = 2_500;

const message = signal("");
let timer: ReturnType<typeof setTimeout> | undefined;

export function toast(text: string): void {
  message.value = text;
  clearTimeout(timer);
  timer = setTimeout(() => {
    message.value = "";
  }, SHOWN_MS);
}

/** `what` names the text in the confirmation, such as `Command`. */
export function copy(text: string, what: string): void {
  // The clipboard API is unavailable over plain HTTP, except on loopback.
  const show = (): void => void prompt(`${what} to copy:`, text);
  if (navigator.clipboard === undefined) show();
  else navigator.clipboard.writeText(text).then(() => toast(`${what} copied.`), show);
}

export const Toast = (): JSX.Element => (
  <div role="status">{message.value !== "" && <p class="toast on">{message.value}</p>}</div>
);

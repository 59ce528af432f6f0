/** Unsaved input. It is in session storage, so it survives a reload and a change of page, and each tab has its own. */

import { useState } from "preact/hooks";

const PREFIX = "logmr-draft ";

export function readDraft<Value>(key: string): Value | undefined {
  const json = sessionStorage.getItem(PREFIX + key);
  return json === null ? undefined : JSON.parse(json);
}

/** Undefined removes the draft. */
export function writeDraft(key: string, value: unknown): void {
  try {
    if (value === undefined) sessionStorage.removeItem(PREFIX + key);
    else sessionStorage.setItem(PREFIX + key, JSON.stringify(value));
  } catch {
    // The storage is full. The page still has the input.
  }
}

export function clearDrafts(): void {
  for (const key of Object.keys(sessionStorage)) if (key.startsWith(PREFIX)) sessionStorage.removeItem(key);
}

/** State that is stored as a draft. `key` must not change while the component is shown. */
export function useDraft<Value>(key: string): readonly [Value | undefined, (value: Value | undefined) => void] {
  const [value, setValue] = useState(() => readDraft<Value>(key));
  const change = (next: Value | undefined): void => {
    writeDraft(key, next);
    setValue(next);
  };
  return [value, change];
}

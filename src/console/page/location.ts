/** The URL holds the view, as `#/explore?q=timeout`. A fragment is never sent to a server, so no proxy logs a search. */

import { computed, signal } from "@preact/signals";
import { setToken } from "./api.js";

/** An array repeats the parameter. Undefined and the empty string omit it. */
export type Params = Readonly<Record<string, string | readonly string[] | undefined>>;

/** Takes the token out of the URL that `logmr ui` prints, so that it stays out of copied links. */
function readFragment(): string {
  const given = new URLSearchParams(location.hash.slice(1)).get("token");
  if (location.hash.startsWith("#token=") && given !== null) {
    setToken(given);
    history.replaceState(null, "", "#/explore");
  }
  return location.hash;
}

const fragment = signal(readFragment());
addEventListener("hashchange", () => {
  fragment.value = readFragment();
});

export const pageName = computed(() => /^#\/([^?]+)/.exec(fragment.value)?.[1] ?? "explore");
export const params = computed(() => new URLSearchParams(/\?.*/s.exec(fragment.value)?.[0]));

export function href(page: string, values: Params = {}, base?: URLSearchParams): string {
  const query = new URLSearchParams(base);
  for (const [name, value = []] of Object.entries(values)) {
    query.delete(name);
    for (const item of [value].flat()) if (item !== "") query.append(name, item);
  }
  return query.size === 0 ? `#/${page}` : `#/${page}?${query}`;
}

/** Changes some parameters of the current page. Unless `replace` is set, Back undoes the change. */
export function setParams(values: Params, { replace = false }: { readonly replace?: boolean } = {}): void {
  const next = href(pageName.peek(), values, params.peek());
  if (next === fragment.peek()) return;
  history[replace ? "replaceState" : "pushState"](null, "", next);
  fragment.value = next;
}

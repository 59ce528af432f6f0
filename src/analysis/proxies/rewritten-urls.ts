/** Finds how a proxy changes the start of URLs, as `location /api/ { proxy_pass http://backend/; }` does in nginx. */

import { getOrCreate } from "../../base/get-or-create.js";
import { groupBy } from "../../base/group-by.js";
import type { Rewrite, SampledLog, SampledRequest } from "./sampled-requests.js";

/** The number of a backend's requests that are looked up. */
const PROBES = 64;
const MIN_URLS = 8;

const secondOf = ({ timeMs }: SampledRequest): number => Math.floor(timeMs / 1000);

/** Returns the rewrite that turns a backend's URL into the proxy's, if they differ only in a leading path. */
function rewriteBetween(served: string, proxied: string): Rewrite | undefined {
  const [shorter, longer] = served.length < proxied.length ? [served, proxied] : [proxied, served];
  if (shorter.length === longer.length || !longer.endsWith(shorter) || !shorter.startsWith("/")) return undefined;
  const prefix = longer.slice(0, -shorter.length);
  if (prefix.includes("?")) return undefined;
  return shorter === served ? { removed: "", added: prefix } : { removed: prefix, added: "" };
}

/** Returns a function that finds the likeliest rewrite between some proxies and a backend. That is not yet evidence of forwarding. */
export function rewriteFinder(): (backend: SampledLog, proxies: readonly SampledLog[]) => Rewrite | undefined {
  const bySecond = new Map<SampledLog, ReadonlyMap<number, readonly SampledRequest[]>>();
  const requestsNear = (log: SampledLog, second: number): readonly SampledRequest[] => {
    const index = getOrCreate(bySecond, log, () => groupBy(log.requests, secondOf));
    return [second, second + 1].flatMap((one) => index.get(one) ?? []);
  };
  return ({ requests }, proxies) => {
    const votes = new Map<string, { readonly rewrite: Rewrite; readonly urls: Set<string> }>();
    // A proxy is busier, so its sample overlaps the end of the backend's.
    for (const served of requests.slice(-PROBES)) {
      for (const proxied of proxies.flatMap((proxy) => requestsNear(proxy, secondOf(served)))) {
        const rewrite = rewriteBetween(served.url, proxied.url);
        if (rewrite !== undefined)
          getOrCreate(votes, JSON.stringify(rewrite), () => ({ rewrite, urls: new Set<string>() })).urls.add(
            served.url,
          );
      }
    }
    const [best] = [...votes.values()].sort((left, right) => right.urls.size - left.urls.size);
    return best !== undefined && best.urls.size >= MIN_URLS ? best.rewrite : undefined;
  };
}

/** Returns a backend's log with the URLs that its proxy has received. */
export function withRewrite(log: SampledLog, rewrite: Rewrite): SampledLog {
  const { removed, added } = rewrite;
  const restored = (url: string): string => (url.startsWith(removed) ? added + url.slice(removed.length) : url);
  return { ...log, rewrite, requests: log.requests.map((request) => ({ ...request, url: restored(request.url) })) };
}

/** JSON logs of an API, and a dashboard for them. */

import type { Dashboard } from "../../../src/job/dashboard.js";

export const ROUTES = ["/cart", "/search", "/checkout"] as const;
/** The last two differ only in case, and the first would end a SQL string. */
export const TENANTS = ["o'brien\" OR 1=1 --", "globex", "acme", "Acme"] as const;

/** Every seventh request fails. `index` determines all fields that `fields` does not set. */
export function shopLine(timeMs: number, index: number, fields: object = {}): string {
  const isFailed = index % 7 === 0;
  const line = {
    time: new Date(timeMs).toISOString(),
    level: isFailed ? "error" : "info",
    version: "1.0",
    tenant: TENANTS[index % TENANTS.length],
    route: ROUTES[index % ROUTES.length],
    status: isFailed ? 500 : 200,
    duration_ms: (index * 37) % 400,
    msg: "request completed",
  };
  return `${JSON.stringify({ ...line, ...fields })}\n`;
}

/** Returns `count` lines at even intervals from `sinceMs` until before `untilMs`. */
export const shopLines = (sinceMs: number, untilMs: number, count: number, fields: object = {}): string =>
  Array.from({ length: count }, (_, index) =>
    shopLine(sinceMs + Math.floor(((untilMs - sinceMs) * index) / count), index, fields),
  ).join("");

export const SHOP_DASHBOARD: Dashboard = {
  name: "shop",
  sources: ["api"],
  since: "6h",
  variables: ["tenant", "route"],
  markers: "version",
  panels: [
    { title: "Requests", search: "status:>0", chart: "stat" },
    {
      title: "Server errors",
      sql: "SELECT $time, 100.0 * count_if(status >= 500) / count(status) AS percent GROUP BY ALL",
      chart: "stat",
    },
    { title: "Response time", sql: "SELECT $time, p95(duration_ms) GROUP BY ALL", chart: "stat" },
    { title: "Errors by tenant", search: "level:error", by: "tenant" },
    { title: "Response time by route", sql: "SELECT $time, route, p95(duration_ms) WHERE status < 500 GROUP BY ALL" },
    { title: "Lines by level", search: "", by: "level" },
    { title: "Error patterns", search: "level:error", by: "pattern", chart: "table" },
    { title: "Busiest routes", sql: "SELECT route, count(*), max(duration_ms) GROUP BY route ORDER BY 2 DESC LIMIT 5" },
  ],
};

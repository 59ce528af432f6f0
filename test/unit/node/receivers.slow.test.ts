/** What each service receives, at a mock on loopback. */

import { once } from "node:events";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { afterAll, expect, test } from "vitest";
import { consoleLink } from "../../../src/analysis/rules/console-link.js";
import { parseRules } from "../../../src/analysis/rules/parse-rules.js";
import { draftOf, rulesFileOf } from "../../../src/console/page/alerts/draft.js";
import { withoutTimeBuckets } from "../../../src/engine/front/sql.js";
import type { AlertRule, Receiver } from "../../../src/job/alert-rule.js";
import type { AlertEvent } from "../../../src/job/alert-status.js";
import { Notifier } from "../../../src/node/alerts/notify/notifier.js";
import { testAlert } from "../../../src/node/alerts/test-notification.js";
import { processClock } from "../../../src/runtime/clock.js";

// biome-ignore lint/suspicious/noExplicitAny: each service has its own shape
const received: { headers: object; body: any }[] = [];
const server = createServer(async (request, response) => {
  received.push({ headers: request.headers, body: await json(request) });
  response.writeHead(request.url === "/refuse" ? 403 : 202).end(`no access for ${request.headers.authorization}`);
}).listen(0, "127.0.0.1");
await once(server, "listening");
afterAll(() => void server.close());
const MOCK = `http://127.0.0.1:${(server.address() as { port: number }).port}`;
const KEY = "0123456789abcdef0123456789abcdef";
const TICK_MS = Date.UTC(2026, 2, 2, 10);
const LINK =
  "https://logs.example.com/#/explore?q=status%3A%3E%3D500&in=web%3A&since=2026-03-02T09%3A55%3A00.000Z&until=2026-03-02T10%3A00%3A00.000Z";
const MENTIONS = "<!channel> <@U123> <users/all> @everyone <at>Ada</at> ` [x](http://evil.example) ";

function parsed(receiver: string, rule = 'search: "status:>=500", above: 1'): { rule: AlertRule; receiver: Receiver } {
  const file = `console: https://logs.example.com/#token=secret\nreceivers: [{name: r, ${receiver}}]\nrules: [{name: errors, sources: [web], ${rule}}]`;
  const { rules, receivers } = parseRules("rules.yaml", file);
  return { rule: rules[0] as AlertRule, receiver: receivers[0] as Receiver };
}

const eventOf = (state: AlertEvent["state"], alert: object = {}): AlertEvent => ({
  ...{ state, tickMs: TICK_MS },
  alert: { id: "e1", labels: {}, value: 2, startMs: TICK_MS, firingMs: TICK_MS, ...alert },
});

const quiet = { debug() {}, info() {}, warn() {}, error() {} };
async function send(yaml: string, ...events: readonly AlertEvent[]) {
  const { rule, receiver } = parsed(yaml);
  received.length = 0;
  const error = await new Notifier({ clock: processClock, log: quiet }).test(rule, events, receiver);
  return { error, bodies: received.map(({ body }) => body), headers: received[0]?.headers };
}

test.each([
  ["slack", 4000, ["text", "unfurl_links", "unfurl_media"], `<${LINK.replaceAll("&", "&amp;")}|Open in logmr>`],
  ["google-chat", 8000, ["text"], `<${LINK}|Open in logmr>`],
  ["discord", 2000, ["content", "allowed_mentions"], `[Open in logmr](<${LINK}>)`],
])("%s gets at most %d characters that mention nobody, and the link", async (service, limit, keys, link) => {
  const labels = Object.fromEntries(
    Array.from({ length: 100 }, (_, index) => [`k${index}`, `${MENTIONS}${"漢".repeat(index)}`]),
  );
  const { bodies } = await send(`${service}: "${MOCK}"`, eventOf("firing", { labels }));
  const [text, end] = (bodies[0].text ?? bodies[0].content).split("\n");
  expect([Object.keys(bodies[0]), end]).toEqual([keys, link]);
  expect(`${text}\n${end}`.length).toBeLessThanOrEqual(limit);
  expect(text).not.toMatch(/<[!@\w]|@everyone/);
  expect(text.replace(/`[^`]*`/g, "")).not.toMatch(/evil|`/);
});

test("Teams gets an Adaptive Card of at most 28 KB, whose text is not Markdown", async () => {
  const labels = Object.fromEntries(Array.from({ length: 500 }, (_, index) => [`k${index}`, "漢".repeat(90)]));
  const { bodies } = await send(`teams: "${MOCK}"`, eventOf("firing", { labels }));
  expect(Buffer.byteLength(JSON.stringify(bodies[0]))).toBeLessThan(28_000);
  const content = {
    type: "AdaptiveCard",
    body: [{ type: "RichTextBlock" }],
    actions: [{ type: "Action.OpenUrl", url: LINK }],
  };
  expect(bodies).toMatchObject([
    { type: "message", attachments: [{ contentType: "application/vnd.microsoft.card.adaptive", content }] },
  ]);
});

test("PagerDuty gets a trigger and a resolution for an outage, and others for the alert", async () => {
  const unknown = { unknownMs: TICK_MS };
  const events = [
    eventOf("unknown", { ...unknown, firingMs: undefined }),
    eventOf("firing", { ...unknown, labels: { k: "x ".repeat(90), a: MENTIONS.repeat(9) } }),
    eventOf("resolved"),
  ];
  const { bodies } = await send(`pagerduty: {routing_key: ${KEY}, url: "${MOCK}"}`, ...events);
  expect(
    bodies.map(({ event_action, dedup_key, payload }) => [event_action, dedup_key, payload?.severity].join(" ").trim()),
  ).toEqual(["trigger e1-unknown warning", "trigger e1 error", "resolve e1-unknown", "resolve e1"]);
  expect(bodies[1]).toMatchObject({ routing_key: KEY, payload: { source: "logmr" }, links: [{ href: LINK }] });
  expect(bodies[1].payload.summary.length).toBeLessThanOrEqual(1024);
  const { receiver } = parsed(`pagerduty: ${KEY}`);
  expect(receiver.url).toBe("https://events.pagerduty.com/v2/enqueue");
  expect(testAlert(receiver, "ada", TICK_MS).events.map(({ state }) => state)).toEqual(["firing", "resolved"]);
});

test("a test notification does not read like an alert", async () => {
  const { receiver } = parsed(`webhook: "${MOCK}"`);
  const { rule, events } = testAlert(receiver, "ada", TICK_MS);
  received.length = 0;
  await new Notifier({ clock: processClock, log: quiet }).test(rule, events, receiver);
  const [{ body } = { body: {} }] = received;
  expect(body.text).toBe(`This is a test notification from logmr, sent by ada. Nothing is wrong. ${body.link}`);
});

test("a webhook gets its headers and the link, and an error hides the headers", async () => {
  const { error, headers, bodies } = await send(
    `webhook: "${MOCK}/refuse", headers: {Authorization: Bearer top-secret}`,
    eventOf("firing"),
  );
  expect([headers, bodies[0]]).toMatchObject([
    { authorization: "Bearer top-secret" },
    { link: LINK, text: expect.stringContaining(LINK) },
  ]);
  expect(error).toBe("the receiver responded with status 403: no access for Bearer ***");
});

test.each([
  ['webhook: "http://a", headers: {X-A: "b\\r\\nX-B: c"}', "must be one line of ASCII"],
  ['webhook: "http://a", headers: {Content-Length: 1}', "cannot be set as a header"],
  ["pagerduty: https://events.pagerduty.com", "expected the 32 characters"],
  ['slack: "http://a", teams: "http://b"', "needs exactly one of"],
])("%s is refused", (receiver, message) => expect(() => parsed(receiver)).toThrow(message));

test("a SQL rule links to its query, and a rule that is unknown or very long to its own page", () => {
  const linkOf = (rule: string, state: AlertEvent["state"]) =>
    consoleLink("https://x/", parsed('webhook: "http://a"', rule).rule, eventOf(state));
  expect(linkOf('sql: "SELECT count(*)", above: 1', "firing")).toContain(
    "#/query?sql=SELECT+count%28%2A%29&in=web%3A&since=",
  );
  expect(linkOf("above: 1", "unknown")).toBe("https://x/#/alerts?rule=errors");
  expect(linkOf(`search: ${"a".repeat(1500)}, above: 1`, "firing")).toBe("https://x/#/alerts?rule=errors");
});

test.each([
  [
    "SELECT time_bucket('5 minutes', _time) AS t, route, p95(ms) AS slow WHERE status < 500 GROUP BY 1, 2 ORDER BY t LIMIT 9",
    "SELECT route, p95(ms) AS slow\nWHERE status < 500\nGROUP BY ALL",
  ],
  ["SELECT count(*), date_trunc('hour', time) FROM logs GROUP BY ALL;", "SELECT count(*)\nFROM logs"],
  ["SELECT date_trunc('hour', time), countif(status > 499) GROUP BY 1", "SELECT countif(status > 499)"],
  ["SELECT route, count(*) GROUP BY 1", "SELECT route, count(*) GROUP BY 1"],
])("the rule for the chart of %s has a row per series", (sql, expected) =>
  expect(withoutTimeBuckets(sql)).toBe(expected),
);

test.each([
  'search: "a\\"b: #", above: 2.5, below: 1, every: 30s, window: 90s, for: 1h, keep_firing_for: 5m, labels: {team: shop}, description: "x\\ny"',
  "below: 1, notify: [r]",
  "search: x, anomaly: true",
  'sql: "SELECT 1 WHERE _time > now() - INTERVAL 1 hour"',
  'sql: "SELECT min(free) AS value", below: -5',
])("the console's form keeps the rule {%s}", (text) => {
  const { yaml: _, ...rule } = parsed('webhook: "http://a"', text).rule;
  const [{ yaml: __, ...saved } = rule] = parseRules("form", rulesFileOf(draftOf(rule), rule.consoleUrl)).rules;
  expect(saved).toEqual(rule);
});

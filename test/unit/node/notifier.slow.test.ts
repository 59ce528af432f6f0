import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { json } from "node:stream/consumers";
import { afterEach, describe, expect, test, vi } from "vitest";
import { evaluateRules } from "../../../src/analysis/rules/evaluate-rules.js";
import { type Notification, notificationOf } from "../../../src/analysis/rules/notification.js";
import type { AlertRule, Receiver } from "../../../src/job/alert-rule.js";
import { type AlertEvent, advanceRule } from "../../../src/job/alert-status.js";
import { postableAlerts } from "../../../src/node/alerts/notify/alertmanager.js";
import { Notifier } from "../../../src/node/alerts/notify/notifier.js";
import { webhookBodies } from "../../../src/node/alerts/notify/webhook-body.js";
import { incidentRecords, logOf, minute, ruleOf } from "../analysis/rule-logs.js";

const { run } = logOf(incidentRecords());
const RULE = ruleOf({ search: "level:error -'x", above: 25, labels: { severity: "page" } });
const WAIT = { timeout: 60_000, interval: 2 };

async function firing(rule: AlertRule): Promise<AlertEvent> {
  const [observation] = await evaluateRules([rule], minute(35), run);
  const [event] = observation === undefined ? [] : advanceRule(rule, undefined, observation).events;
  if (event === undefined) throw new Error(`the rule did not fire: ${JSON.stringify(observation)}`);
  return event;
}

const FIRING = await firing(RULE);
const RESOLVED: AlertEvent = { ...FIRING, state: "resolved", tickMs: minute(38) };

const cleanups: (() => void)[] = [];
afterEach(() => {
  for (const cleanup of cleanups.splice(0)) cleanup();
});

/** A notifier whose clock advances only in `fire`, and a receiver that responds as `respond` decides. */
async function setUp(
  respond: (response: ServerResponse, count: number) => void,
  kind: "webhook" | "alertmanager" = "webhook",
) {
  let nowMs = 0;
  const timers = new Set<{ readonly delayMs: number; readonly fire: () => void }>();
  const setTimer = (delayMs: number, fire: () => void) => {
    const timer = { delayMs, fire };
    timers.add(timer);
    return () => void timers.delete(timer);
  };
  const log = { info: vi.fn(), warn: vi.fn(), error: vi.fn() };
  const notifier = new Notifier({ clock: { nowMs: () => nowMs, wallMs: () => minute(35) + nowMs, setTimer }, log });
  const received: { readonly request: IncomingMessage; readonly body: Notification }[] = [];
  const server: Server = createServer(async (request, response) => {
    respond(response, received.push({ request, body: (await json(request)) as Notification }));
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  cleanups.push(
    () => notifier.close(),
    () => server.close().closeAllConnections(),
  );
  const { port } = server.address() as AddressInfo;
  const receiver: Receiver = { name: "on-call", kind, url: `http://ada:p%40ss@127.0.0.1:${port}/secret` };
  const timerOf = (delayMs: number) => vi.waitUntil(() => [...timers].find((one) => one.delayMs === delayMs), WAIT);
  /** Waits for a timer with this delay, and fires it. */
  const fire = async (delayMs: number, elapsedMs = delayMs): Promise<void> => {
    const timer = await timerOf(delayMs);
    timers.delete(timer);
    nowMs += elapsedMs;
    timer.fire();
  };
  return { notifier, receiver, received, fire, timerOf, log, server, port };
}

const accept = (response: ServerResponse): void => void response.end();

describe("a webhook", () => {
  test("receives the evidence, with log text that a chat does not interpret", async () => {
    const { notifier, receiver, received } = await setUp(accept);
    expect(await notifier.send(RULE, FIRING, receiver, run)).toBe(true);
    const [{ request, body } = { request: undefined, body: undefined }] = received;
    expect(request?.headers).toMatchObject({
      authorization: `Basic ${btoa("ada:p@ss")}`,
      "content-type": "application/json",
    });
    expect(body).toMatchObject({
      ...{ id: FIRING.alert.id, rule: "rule", state: "firing", value: 50, since: "2026-03-10T12:35:00.000Z" },
      labels: { severity: "page" },
      finding: { share: 1 },
      command: String.raw`logmr search 'level:error -'\''x' web: --since 2026-03-10T12:30:00Z --until 2026-03-10T12:35:00Z`,
    });
    expect(body?.samples).toHaveLength(5);
    expect(body?.samples.at(-1)).toContain("timeout after 4048 ms <!channel> @here");
    expect(body?.text).toMatch(
      /^rule is firing: 50 lines in 5 min\. .*4048 ms ‹!channel> ＠here.* run `logmr search .*`$/,
    );
    expect(body?.text).not.toMatch(/<!|@|\n/);
  });

  test.each([
    [{ sql: "SELECT upper(path) AS page, count(*) WHERE code > 0 GROUP BY 1 HAVING max(code) > 200" }, "logmr query"],
    [{ sql: "SELECT * FROM (SELECT code, count(*) AS n WHERE code > 200 GROUP BY 1) WHERE n > 1" }, "logmr query"],
    [{ "new-pattern": true }, "logmr patterns web:"],
  ])("receives the sample lines of an alert of %j", async (keys, command) => {
    const { notifier, receiver, received } = await setUp(accept);
    const rule = ruleOf(keys);
    await notifier.send(rule, await firing(rule), receiver, run);
    expect(received[0]?.body).toMatchObject({
      value: 50,
      samples: Array.from({ length: 5 }, () => expect.stringContaining("timeout")),
      command: expect.stringContaining(command),
    });
    expect(received[0]?.body.text).not.toMatch(/<!|@|\n/);
  });

  test("is not kept waiting by slow queries", async () => {
    const { notifier, receiver, received, fire } = await setUp(accept);
    const sent = notifier.send(RULE, FIRING, receiver, () => new Promise(() => undefined));
    await fire(5000);
    expect(await sent).toBe(true);
    expect(received[0]?.body).toMatchObject({ value: 50, samples: [] });
  });

  test("receives an alert's events in order after a 500, a 429 with Retry-After, and a timeout", async () => {
    const { notifier, receiver, received, fire, log } = await setUp((response, count) => {
      if (count !== 3) response.writeHead([500, 429][count - 1] ?? 200, count === 2 ? { "retry-after": 45 } : {}).end();
    });
    const sent = [FIRING, RESOLVED].map((event) => notifier.send(RULE, event, receiver, run));
    for (const delayMs of [1000, 2000, 43_000]) await fire(delayMs);
    await vi.waitUntil(() => received.length === 3, WAIT);
    for (const delayMs of [30_000, 4000]) await fire(delayMs);
    expect(await Promise.all(sent)).toEqual([true, true]);
    expect(received.map(({ body }) => body.state)).toEqual(["firing", "firing", "firing", "firing", "resolved"]);
    expect(new Set(received.map(({ body }) => body.id)).size).toBe(1);
    expect(log.warn).toHaveBeenCalledOnce();
  });

  test("receives the event after being down for a minute, and its URL is not logged", async () => {
    const { notifier, receiver, fire, timerOf, log, server, port } = await setUp(accept);
    server.close();
    const sent = notifier.send(RULE, RESOLVED, receiver, run);
    for (const seconds of [1, 2, 4, 8, 10, 10, 10, 10, 10]) await fire(seconds * 1000);
    await timerOf(10_000);
    await new Promise<void>((resolve) => server.listen(port, "127.0.0.1", resolve));
    await fire(10_000);
    expect(await sent).toBe(true);
    expect(JSON.stringify(log.warn.mock.calls)).toMatch(/ECONNREFUSED/);
    expect(JSON.stringify(log.warn.mock.calls)).not.toMatch(/secret|ada/);
  });

  test("is given up after an hour, if it rejects the message, or on request", async () => {
    const { notifier, receiver, fire, log } = await setUp(
      (response, count) => void response.writeHead(count === 1 ? 400 : 503).end(),
    );
    expect(await notifier.send(RULE, RESOLVED, receiver, run)).toBe(false);
    const late = notifier.send(RULE, RESOLVED, receiver, run);
    await fire(1000, 3_600_000);
    expect(await late).toBe(false);
    expect(await notifier.send(RULE, RESOLVED, receiver, run, { signal: AbortSignal.abort() })).toBe(false);
    expect(log.error).toHaveBeenCalledTimes(2);
  });

  test.each([
    ...[301, 401, 403, 404, 410].map((status) => [status, false] as const),
    ...[408, 429, 502].map((status) => [status, true] as const),
  ])("that responds with %d is quoted without its URL; retried: %s", async (status, isRetried) => {
    const { notifier, receiver } = await setUp(
      (response) => void response.writeHead(status).end(`Cannot POST\n/secret as p@ss ${"x".repeat(10_000)}`),
    );
    const [message, willRetry] = await new Promise<[string, boolean]>((resolve) => {
      void notifier.send(RULE, RESOLVED, receiver, run, { onError: (...error) => resolve(error) });
    });
    expect(message).toMatch(new RegExp(`status ${status}: Cannot POST \\*{3} as \\*{3} x{10,250}.$`));
    expect(willRetry).toBe(isRetried);
  });

  test.each([
    ["https://chat.googleapis.com/v1/spaces/A/messages?key=k", ["text"]],
    ["https://discord.com/api/webhooks/1/t", ["content", "allowed_mentions"]],
    ["https://discord.com/api/webhooks/1/t/slack", expect.arrayContaining(["id", "text"])],
  ])("at %s gets the keys that the service accepts", (url, keys) => {
    const [body = {}] = webhookBodies({ name: "chat", kind: "webhook", url }, FIRING, notificationOf(RULE, FIRING, {}));
    expect(Object.keys(body)).toEqual(keys);
  });
});

describe("an alert for Alertmanager", () => {
  const postable = (event: AlertEvent) => postableAlerts(RULE, event, notificationOf(RULE, event, {}), minute(60));

  test.each([
    [{ severity: "low" }, { exported_severity: "low" }],
    [{ alertname: "disk" }, { exported_alertname: "disk" }],
    [
      { "a.b": "1", a_b: "2" },
      { a_b: "1", exported_a_b: "2" },
    ],
    [{ state: "unknown" }, { exported_state: "unknown" }],
  ])("keeps the labels %j of a SQL row", (labels, expected) => {
    const [alert] = postable({ ...FIRING, alert: { ...FIRING.alert, labels } });
    expect(alert?.labels).toEqual({ ...expected, alertname: "rule", severity: "page" });
  });

  test("that is found after it has resolved stays open long enough to be routed", () => {
    expect(postable({ ...RESOLVED, isImmediate: true })).toMatchObject([{ endsAt: "2026-03-10T13:01:00.000Z" }]);
  });
});

test("Alertmanager receives an expiry that each refresh extends, with the same labels and evidence", async () => {
  const { notifier, receiver, received, fire } = await setUp(
    (response, count) => void response.writeHead(count === 1 ? 500 : 200).end(),
    "alertmanager",
  );
  const sent = notifier.send(RULE, FIRING, receiver, run);
  await fire(1000, 60_000);
  await sent;
  notifier.refresh(RULE, [{ ...FIRING, tickMs: minute(36) }], receiver);
  await notifier.send(RULE, RESOLVED, receiver, run);
  const alert = { labels: { alertname: "rule", severity: "page" }, startsAt: "2026-03-10T12:35:00.000Z" };
  const annotations = { id: FIRING.alert.id, samples: expect.stringContaining("‹!channel>") };
  expect(received.map(({ request }) => request.url)).toEqual(received.map(() => "/secret/api/v2/alerts"));
  expect(received.map(({ body }) => body)).toMatchObject([
    [{ ...alert, annotations, endsAt: "2026-03-10T12:39:00.000Z" }],
    [{ ...alert, annotations, endsAt: "2026-03-10T12:40:00.000Z" }],
    [{ ...alert, annotations, endsAt: "2026-03-10T12:40:00.000Z" }],
    [{ ...alert, endsAt: "2026-03-10T12:38:00.000Z" }],
  ]);
});

test.each([
  ["Discord gets the API version whose Retry-After is in seconds", 204, ["/api/v10"]],
  ["A relay for Discord without that version gets its own URL", 404, ["/api/v10", "/api"]],
])("%s", async (_, status, prefixes) => {
  const { notifier, received, port } = await setUp((response, count) =>
    response.writeHead(count === 1 ? status : 204).end(),
  );
  const path = "/webhooks/1/t?thread_id=2";
  const url = `http://127.0.0.1:${port}/api${path}`;
  expect(
    await notifier.test(RULE, [FIRING], { name: "chat", kind: "webhook", service: "discord", url }),
  ).toBeUndefined();
  expect(received.map(({ request }) => request.url)).toEqual(prefixes.map((prefix) => prefix + path));
});

test.each([true, false])(
  "With proxyReceivers %s, a receiver follows http_proxy or ignores it",
  async (proxyReceivers) => {
    const [proxy, direct] = [await setUp(accept), await setUp(accept)];
    vi.stubEnv("http_proxy", `http://127.0.0.1:${proxy.port}`);
    vi.stubEnv("no_proxy", "localhost");
    cleanups.push(() => vi.unstubAllEnvs());
    const clock = { nowMs: () => 0, wallMs: () => 0, setTimer: () => () => undefined };
    // This spelling of loopback is not exempt from the proxy.
    const url = direct.receiver.url.replace("127.0.0.1", "[::ffff:7f00:1]");
    await new Notifier({ clock, log: direct.log, proxyReceivers }).test(RULE, [FIRING], { ...direct.receiver, url });
    const { received } = proxyReceivers ? proxy : direct;
    expect(received.map(({ request }) => request.headers.authorization)).toEqual([`Basic ${btoa("ada:p@ss")}`]);
  },
);

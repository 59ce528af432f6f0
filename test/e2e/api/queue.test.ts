import { DiscardPolicy, jetstreamManager } from "@nats-io/jetstream";
import { nanos } from "@nats-io/transport-node";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { publishOnce } from "../../../src/transport/nats/client.js";
import { hasNats, QueueCluster } from "../../support/clusters/queue-cluster.js";
import { eventually } from "../../support/polling.js";

describe.skipIf(!hasNats)("a NATS server (skipped without the nats-server program)", () => {
  const cluster = new QueueCluster(["a", "b"]);
  beforeAll(() => cluster.start());
  afterAll(() => cluster.close());

  test("each job gets one reply, and a message that cannot run is not delivered again", async () => {
    const count = "SELECT count(*) AS lines";
    const failed = (code: string, message: string) => ({
      state: "FAILED",
      error: { code, message: expect.stringContaining(message) },
    });
    const cases: readonly (readonly [string | undefined, unknown, object])[] = [
      [
        "a.b *",
        { sql: count, inputs: ["web:"], since: "2026-03-10" },
        { subject: "logmr.results.a%2Eb%20%2A", rows: [{ lines: 2000 }] },
      ],
      [undefined, `${count} FROM 'web:*' WHERE n < 5`, { state: "COMPLETED", rows: [{ lines: 10 }] }],
      ["recent", { sql: count, inputs: ["web:app.log"], until: "50y" }, { rows: [{ lines: 0 }] }],
      ["broken", '{"sql": ', failed("malformed-message", "not valid JSON")],
      ["empty", "", failed("malformed-message", '"sql" must be a query')],
      ["typo", { sql: count, input: ["web:"] }, failed("malformed-message", 'did you mean "inputs"?')],
      ["time", { sql: count, since: 5 }, failed("malformed-message", '"since" must be a time')],
      ["syntax", "SELEC 1", failed("invalid-query", "expected SELECT")],
      ["private", `${count} FROM 'private:*'`, failed("forbidden", "queue may not read private")],
      ["large", "SELECT repeat('x', 1000), n FROM 'web:*'", failed("result-too-large", "logmr result")],
    ];
    for (const [id, body] of cases) await cluster.publish(id, typeof body === "string" ? body : JSON.stringify(body));
    const results = await cluster.takeResults();
    expect(results).toHaveLength(cases.length);
    expect(
      cases.map(([id]) => results.find((result) => (id === undefined ? /^2-\d+$/.test(result.id) : result.id === id))),
    ).toMatchObject(cases.map(([, , result]) => result));
  });

  test("a repeated ID is the same job if its request is the same, and a conflict otherwise", async () => {
    const manager = await jetstreamManager(cluster.connection);
    expect((await manager.streams.info("logmr-jobs")).config.duplicate_window).toBe(nanos(100));
    const run = async (sql: string) => {
      const body = JSON.stringify({ sql, inputs: ["web:"], since: "50y" });
      await eventually(async () => {
        const seen = await manager.jetstream().publish("logmr.jobs", body, { msgID: "repeated" });
        return { ...(!seen.duplicate && { found: true }), seen };
      });
      return await cluster.takeResults();
    };
    const original = await run("SELECT count(*) AS lines");
    expect(original).toMatchObject([{ rows: [{ lines: 2000 }] }]);
    expect(await run("SELECT count(*) AS lines")).toEqual(original);
    expect(await run("SELECT max(n)")).toMatchObject([{ error: { code: "key-conflict" } }]);
  });

  test("a notification reaches a subject, and wrong credentials are an error", async () => {
    const received = cluster.connection.subscribe("alerts.logs", { max: 1 });
    await cluster.connection.flush();
    await publishOnce({ url: cluster.url, subject: "alerts.logs" }, "id-firing", "{}", 60_000);
    const messages: unknown[] = [];
    for await (const message of received) messages.push([message.headers?.get("Nats-Msg-Id"), message.string()]);
    expect(messages).toEqual([["id-firing", "{}"]]);
    const url = cluster.url.replace("//", "//wrong");
    await expect(publishOnce({ url, subject: "alerts.logs" }, "id", "{}", 60_000)).rejects.toThrow(/authorization/i);
  });

  test("a notification fails without a subscriber, and if its stream is full", async () => {
    const publish = (id: string) => publishOnce({ url: cluster.url, subject: "alerts.stored" }, id, "{}", 60_000);
    await expect(publish("1")).rejects.toThrow("no subscriber or stream receives the subject alerts.stored");
    const { streams } = await jetstreamManager(cluster.connection);
    await streams.add({ name: "alerts", subjects: ["alerts.stored"], max_msgs: 1, discard: DiscardPolicy.New });
    // The reply of a subscriber is not the stream's acknowledgment.
    cluster.connection.subscribe("alerts.stored", { callback: (_, message) => void message.respond("{}") });
    await publish("1");
    await publish("1");
    await expect(publish("2")).rejects.toThrow("the stream alerts refused the message: maximum messages exceeded");
    await streams.purge("alerts");
    await publish("2");
    expect((await streams.info("alerts")).state.messages).toBe(1);
  });

  test("each job has its one right result although a node is killed", async () => {
    const { results, expected } = await cluster.runWithKills(20, 1);
    expect(results).toEqual(expected);
  });
});

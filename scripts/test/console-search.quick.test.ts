import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { type Outcome, searchConsole } from "../check/soak/console-search.js";

const LINE = { raw: "paid a1b2" };

test.each<[string, Outcome, number, Record<string, string>, object[]]>([
  ["has the line", "complete", 200, {}, [LINE]],
  ["has the line, and lacks another node", "incomplete", 200, { "Logmr-Missing": "the logs on cleo" }, [LINE]],
  ["names the line's node", "incomplete", 200, { "Logmr-Missing": "the logs on bert" }, []],
  ["lacks the line silently", "wrong", 200, {}, []],
  ["lacks the line, and names another node", "wrong", 200, { "Logmr-Missing": "the logs on cleo" }, []],
  ["has the line twice", "wrong", 200, {}, [LINE, LINE]],
  ["has another line", "wrong", 200, {}, [{ raw: "paid c3d4" }]],
  ["asks for a retry", "refused", 503, { "Retry-After": "3" }, []],
  ["is another error", "failed", 503, {}, []],
])("Under overload, a response that %s counts as %s", async (_, outcome, status, headers, lines) => {
  const server = createServer((_request, response) => response.writeHead(status, headers).end(JSON.stringify(lines)));
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/#token=test`;
  expect(await searchConsole(url, { id: "a1b2", node: "bert", since: "5m" })).toMatchObject({ outcome });
});

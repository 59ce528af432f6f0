import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, test, vi } from "vitest";
import { KubernetesApi } from "../../../src/node/kubernetes/kubernetes-api.js";
import { PodWatcher } from "../../../src/node/kubernetes/pod-watcher.js";

test("A broken watch resumes, and only an expired one lists the pods again, from the server's cache", async () => {
  const stop = new AbortController();
  const requests: string[] = [];
  const bookmark = `${JSON.stringify({ type: "BOOKMARK", object: { metadata: { resourceVersion: "8" } } })}\n`;
  const server = createServer(({ url = "" }, response) => {
    const query = new URLSearchParams(url.split("?")[1]);
    const count = requests.push(`${query.has("watch") ? "watch" : "list"} ${query.get("resourceVersion")}`);
    if (count === 4) stop.abort();
    else if (!query.has("watch")) response.end(JSON.stringify({ metadata: { resourceVersion: "5" }, items: [] }));
    else if (count === 2) response.end(`${bookmark}{"type":"ERROR","object":{"code":500}}\n`);
    else response.writeHead(410).end();
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  await new PodWatcher({
    api: new KubernetesApi({ node: "one", url, account: import.meta.dirname }, stop.signal),
    store: { getState: () => undefined, putState: vi.fn() },
    log: { info: vi.fn(), warn: vi.fn(), error: vi.fn() },
    keptMs: () => 0,
  }).run(stop.signal, () => undefined);
  server.close().closeAllConnections();
  expect(requests).toEqual(["list 0", "watch 5", "watch 8", "list 0"]);
});

/** A node opens the data directory of every earlier release, although its stored members are too old to share work. */

import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { Processes, runClient } from "../../support/node-process.js";
import { fixtureOf, OLD_RELEASES } from "../../support/old-releases.js";

test.concurrent.for(OLD_RELEASES)("The data directory of version %s opens whole", async (release, context) => {
  const processes = new Processes();
  context.onTestFinished(() => processes.close());
  const [data, logs] = [join(processes.directory, "data"), join(processes.directory, "logs")];
  const { id, job, files } = fixtureOf(release, "data-directory");
  mkdirSync(logs);
  for (const [path, bytes] of Object.entries(files)) {
    mkdirSync(dirname(join(data, path)), { recursive: true, mode: 0o700 });
    writeFileSync(join(data, path), bytes, { encoding: "latin1", mode: 0o600 });
  }
  const node = await processes.nodeWith([
    ...["--listen", "127.0.0.1:0", "--grpc", "127.0.0.1:0", "--http", "127.0.0.1:0", "--name", "one", "--threads", "1"],
    ...["--data-dir", data, "--logs", `web=${logs}`, "--keep", "web=36500d", "--keep-min-free", "0"],
  ]);
  expect(node.id).toBe(id);

  const home = { XDG_CONFIG_HOME: join(processes.directory, "config") };
  const token = (await runClient(["cluster", "token", "--data-dir", data, "--user", "operator"])).stdout.trim();
  expect(await runClient(["login", node.listen, "--token", token], home)).toMatchObject({ code: 0 });
  const rows = async (...words: string[]): Promise<readonly { readonly name: string }[]> => {
    const { code, stdout, stderr } = await runClient([...words, "--output", "json", "--node", node.grpc], home);
    expect(code, stderr).toBe(0);
    return JSON.parse(stdout);
  };
  expect((await rows("members")).map(({ name }) => name).sort()).toEqual(["one", "two"]);
  expect(await rows("result", job)).toEqual([{ n: 50 }]);
  if (release >= "0.2") expect(await rows("alerts", "list")).toMatchObject([{ name: "needles" }]);
  if (release < "0.3") return;
  expect(await rows("dashboards", "list")).toMatchObject([{ name: "web" }]);
  const kept = "SELECT count(*) AS lines, sum(n) AS total FROM 'web:gone.json'";
  expect(await rows("query", kept)).toEqual([{ lines: 30, total: 435 }]);
  expect(await rows("search", "needle", "web:gone.json")).toHaveLength(6);
});

import { renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { deleteDefaultName, resolveName } from "../../../src/node/data-dir/node-name.js";
import { readPeersFile, watchPeersFile } from "../../../src/node/data-dir/peers-file.js";
import { ConfigError } from "../../../src/node/settings/config.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

let directory = "";
const path = (): string => join(directory, "peers");

beforeEach(() => {
  directory = temporaryDirectory("peers");
});
afterEach(() => removeDirectory(directory));

describe("a peers file", () => {
  test("has one address per line, and may have comments", () => {
    writeFileSync(path(), "# rack one\n10.0.0.5:7400\n\n  logs.internal:7400  # the service\n10.0.0.5:7400\n[::1]:7\n");
    expect(readPeersFile(path())).toEqual(["10.0.0.5:7400", "logs.internal:7400", "[::1]:7"]);
  });

  test.each([
    ["10.0.0.5:7400\nnowhere\n", /peers:2 is "nowhere"; expected HOST:PORT/],
    [undefined, /cannot read the peers file .*ENOENT/],
  ])("that is invalid gives the location and the reason: %j", (content, message) => {
    if (content !== undefined) writeFileSync(path(), content);
    expect(() => readPeersFile(path())).toThrow(ConfigError);
    expect(() => readPeersFile(path())).toThrow(message);
  });

  test("reports each change, including a replacement and an invalid edit", async () => {
    writeFileSync(path(), "a:1\n");
    const seen: unknown[] = [];
    let changed: () => void = () => undefined;
    const stop = watchPeersFile(path(), (peers) => {
      seen.push(peers instanceof Error ? peers.message : peers);
      changed();
    });
    const change = async (content: string): Promise<void> => {
      const reported = new Promise<void>((resolve) => {
        changed = resolve;
      });
      writeFileSync(`${path()}.new`, content);
      renameSync(`${path()}.new`, path());
      await reported;
    };
    await change("a:1\nb:1\n");
    await change("neither address nor comment\n");
    await change("c:1\n");
    stop();
    expect(seen).toEqual([["a:1", "b:1"], expect.stringContaining("expected HOST:PORT"), ["c:1"]]);
  });
});

test("A node keeps the last name that it was given, and uses the fallback until then", () => {
  const names = [undefined, "first", undefined, "second", undefined].map((given) =>
    resolveName(directory, given, "host"),
  );
  expect(names).toEqual(["host", "first", "first", "second", "second"]);
});

test("A node keeps its default name when the hostname changes, unless it gets a new identity", () => {
  expect(["old", "new"].map((host) => resolveName(directory, undefined, host))).toEqual(["old", "old"]);
  deleteDefaultName(directory);
  expect(resolveName(directory, undefined, "copy")).toBe("copy");
});

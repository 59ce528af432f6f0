import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { packageRoot } from "../../../src/base/package-root.js";
import { environmentSettings } from "../../../src/node/settings/config.js";
import { ignoredSettings } from "../../../src/node/settings/ignored-settings.js";

type Flags = Readonly<Record<string, unknown>>;
type Variables = Readonly<Record<string, string>>;

function warningsOf(values: Flags, variables: Variables): readonly string[] {
  return ignoredSettings([{ label: (name) => `--${name}`, values }, environmentSettings(variables)]);
}

test.each<[Flags, Variables, string]>([
  [{ "keep-in": "/kept" }, {}, "--keep-in has no effect without --keep"],
  [{ keep: [] }, { LOGMR_KEEP_DELAY: "1s" }, "LOGMR_KEEP_DELAY has no effect without --keep"],
  [{ keep: ["web=1d"], "keep-delay": "10ms" }, {}, "keep-delay is raised to its minimum of 100ms"],
  [{ "queue-sources": ["web"] }, {}, "--queue-sources has no effect without --queue"],
  [{ "consul-service": "logs" }, {}, "--consul-service has no effect without --consul"],
  [{ "kubernetes-retire-after": "1m" }, {}, "has no effect without --kubernetes-node"],
  [{ ephemeral: true, "index-size": "1GiB" }, {}, "--index-size has no effect with --ephemeral"],
  [{ trust: "cluster.json", token: "secret" }, {}, "--token has no effect with --trust"],
  [{ exclude: ["/a"] }, { LOGMR_EXCLUDE: "/a,/b" }, "--exclude replaces LOGMR_EXCLUDE; to keep excluding /b,"],
  [{ "log-tz": ["web=UTC", "web=+02:00"] }, {}, 'several zones for "web"'],
])("%j with %j gets a warning", (flags, variables, warning) => {
  expect(warningsOf(flags, variables)).toEqual([expect.stringContaining(warning)]);
});

test.each<[Flags, Variables]>([
  [{ "keep-in": "/kept" }, { LOGMR_KEEP: "web=1d" }],
  [{ trust: "cluster.json" }, { LOGMR_NEW_CLUSTER: "false" }],
  [{ ephemeral: true }, { LOGMR_KEEP_DELAY: "1s", LOGMR_INDEX_SIZE: "1GiB" }],
  [{ name: "one" }, { LOGMR_NAME: "two" }],
  [{ "log-tz": ["web=UTC", "web=UTC", "app=+02:00"] }, {}],
])("%j with %j gets no warning", (flags, variables) => {
  expect(warningsOf(flags, variables)).toEqual([]);
});

test("the configuration of the systemd service gets no warning", () => {
  const text = readFileSync(join(packageRoot(), "deploy/systemd/logmr-node.yaml"), "utf8");
  expect(warningsOf(parse(text), {})).toEqual([]);
});

test("the client's LOGMR_STDIN is not a node setting", () => {
  expect(environmentSettings({ LOGMR_STDIN: "explicit" }).values).toEqual({});
});

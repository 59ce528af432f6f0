/** Finds valid settings that have no effect. They are only warnings, so that a node still starts after an upgrade. */

import { durationMs } from "../../base/duration.js";
import type { SettingSource } from "./config.js";
import { MIN_DELAY_MS } from "./keeping.js";
import { SETTING_NAMES, type SettingName } from "./node-settings.js";

type Relation = Readonly<Partial<Record<SettingName, SettingName>>>;

/** Each key has no effect without its value. */
const NEEDS: Relation = {
  "consul-service": "consul",
  "consul-token-file": "consul",
  "keep-in": "keep",
  "keep-delay": "keep",
  "keep-min-free": "keep",
  "keep-sse": "keep",
  "keep-sse-key": "keep",
  "queue-sources": "queue",
  "queue-user": "queue",
  "queue-name": "queue",
  "queue-credentials": "queue",
  "kubernetes-api": "kubernetes-node",
  "kubernetes-account": "kubernetes-node",
  "kubernetes-retire-after": "kubernetes-node",
  "kubernetes-enroll": "kubernetes-node",
  "kubernetes-enroll-sources": "kubernetes-enroll",
  "issuer-fingerprint": "kubernetes-token-file",
};

/** Each key has no effect with its value. */
const DISABLED_BY: Relation = {
  "index-size": "ephemeral",
  "back-within": "ephemeral",
  "new-cluster": "trust",
  token: "trust",
  "token-file": "trust",
};

/** Returns one sentence for each. `sources` have passed `parseNodeConfig`, and are in order of precedence. */
export function ignoredSettings(sources: readonly SettingSource[]): readonly string[] {
  const isSet = (name: SettingName): boolean => valuesOf(winnerOf(sources, name), name).some((one) => one !== "false");
  const unused = SETTING_NAMES.filter(isSet).flatMap((name) => {
    const source = winnerOf(sources, name);
    // Workers often share their environment with the nodes that hold logs, as in the Helm chart.
    if (source === undefined || (source.isEnvironment === true && isSet("ephemeral"))) return [];
    const [needed, disabler] = [NEEDS[name], DISABLED_BY[name]];
    if (needed !== undefined && !isSet(needed)) return [`${source.label(name)} has no effect without --${needed}`];
    return disabler !== undefined && isSet(disabler) ? [`${source.label(name)} has no effect with --${disabler}`] : [];
  });
  return [...unused, ...replacedExclusions(sources), ...replacedZones(sources), ...raisedDelay(sources)];
}

function raisedDelay(sources: readonly SettingSource[]): readonly string[] {
  const [delay = ""] = valuesOf(winnerOf(sources, "keep-delay"), "keep-delay");
  return (durationMs(delay) ?? MIN_DELAY_MS) < MIN_DELAY_MS
    ? [`keep-delay is raised to its minimum of ${MIN_DELAY_MS}ms`]
    : [];
}

function winnerOf(sources: readonly SettingSource[], name: SettingName): SettingSource | undefined {
  return sources.find(({ values }) => values[name] !== undefined);
}

function valuesOf(source: SettingSource | undefined, name: SettingName): readonly string[] {
  return [source?.values[name] ?? []].flat().map(String);
}

/** Overriding a list replaces it. That is usually the intent, but here it exposes files. */
function replacedExclusions(sources: readonly SettingSource[]): readonly string[] {
  const winner = winnerOf(sources, "exclude");
  if (winner === undefined) return [];
  return sources.flatMap((source) => {
    const lost = valuesOf(source, "exclude").filter((glob) => !valuesOf(winner, "exclude").includes(glob));
    const problem = `${winner.label("exclude")} replaces ${source.label("exclude")}`;
    return lost.length === 0 ? [] : [`${problem}; to keep excluding ${lost.join(", ")}, list all globs in one place`];
  });
}

function replacedZones(sources: readonly SettingSource[]): readonly string[] {
  const names = [...new Set(valuesOf(winnerOf(sources, "log-tz"), "log-tz"))].map((text) => text.split("=")[0]);
  const repeated = new Set(names.filter((name, index) => names.indexOf(name) !== index));
  return [...repeated].map((name) => `log-tz has several zones for "${name}", so only the last one is used`);
}

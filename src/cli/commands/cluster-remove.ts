/**
 * `logmr cluster remove` and `renew`: replace the cluster's issuer and give the new one only to the remaining nodes.
 */

import { setTimeout } from "node:timers/promises";
import { Command } from "commander";
import { nameList } from "../../base/name-list.js";
import { safeText } from "../../base/safe-text.js";
import { usageError } from "../../client/exit-codes.js";
import type { LocalAdmin } from "../../client/remote/admin-client.js";
import { withNode } from "../../client/remote/connect.js";
import { localNode } from "../../client/remote/default-node.js";
import type { ListedCluster } from "../../client/remote/node-client.js";
import type { ListedMember } from "../../wire/wire-cluster.js";
import { withAdmin } from "../cluster/local-admin.js";
import { dataDirOption } from "../options/data-dir-option.js";
import { readNamedFile } from "../options/read-named-file.js";
import { askToContinue, isYes } from "../output/confirm.js";
import { standardOutput } from "../output/standard-streams.js";
import { findMember } from "./retire.js";

interface RemoveFlags {
  readonly dataDir?: string;
  readonly recovery: string;
  readonly yes: boolean;
}

interface Choice {
  readonly removed: readonly ListedMember[];
  /** Excludes the local node. */
  readonly stays: readonly ListedMember[];
}

const POLL_INTERVAL_MS = 200;
const MAX_POLLS = 50;

export function removeCommand(): Command {
  return new Command("remove")
    .description("remove compromised nodes and revoke all certificates and tokens")
    .argument("<node...>", "names or ID suffixes of the nodes to remove")
    .addOption(dataDirOption())
    .requiredOption("--recovery <file>", "read the cluster's recovery key from this file (- for stdin)")
    .option("--yes", "skip the confirmation prompt", false)
    .action(async (names: readonly string[], flags: RemoveFlags) => await renew(names, flags));
}

export function renewCommand(): Command {
  return new Command("renew")
    .description("revoke all certificates and tokens without removing any node")
    .addOption(dataDirOption())
    .requiredOption("--recovery <file>", "read the cluster's recovery key from this file (- for stdin)")
    .action(async (flags: RemoveFlags) => await renew([], { ...flags, yes: true }));
}

async function renew(names: readonly string[], flags: RemoveFlags): Promise<void> {
  const { dataDir, recovery, yes } = flags;
  const list = (): Promise<ListedCluster> => withNode(localNode(dataDir), (client) => client.cluster());
  const recoveryKey = readNamedFile(recovery === "-" ? 0 : recovery, "the recovery key");
  await withAdmin(dataDir, async (admin) => {
    const cluster = await list();
    const choice = yes ? choose(cluster, names) : await confirm(cluster, names, await firstSeenOf(admin));
    if (choice === undefined) return;
    const ids = choice.stays.map(({ id }) => id);
    await admin.renew({ recoveryKey, stays: [...ids] });
    const away = await untilChanged(choice.stays, list);
    standardOutput().write(`${changedText(ids.length + 1, away)} All users must sign in again.\n`);
  });
}

function choose({ self, members }: ListedCluster, names: readonly string[]): Choice {
  const removed = names.map((name) => findMember(members, name));
  if (removed.some(({ id }) => id === self))
    throw usageError("a node cannot remove itself; run this command on a remaining node");
  return { removed, stays: members.filter((member) => member.id !== self && !removed.includes(member)) };
}

/** Lists the remaining nodes and asks for confirmation, because an attacker may have admitted nodes of their own. */
async function confirm(
  cluster: ListedCluster,
  names: readonly string[],
  firstSeen: ReadonlyMap<string, number>,
): Promise<Choice | undefined> {
  const choice = choose(cluster, names);
  const stays = choice.stays.map((member) => `${safeText(member.name)} (${seenText(firstSeen.get(member.id))})`);
  const prompt = `This removes ${choice.removed.map(({ name }) => safeText(name)).join(", ")}. Remaining: ${["this node", ...stays].join(", ")}.`;
  const answer = await askToContinue(prompt, "y/N, or more nodes to remove");
  if (isYes(answer)) return choice;
  return /^(no?)?$/i.test(answer)
    ? undefined
    : await confirm(cluster, [...names, ...answer.split(/[\s,]+/)], firstSeen);
}

function seenText(atMs: number | undefined): string {
  if (atMs === undefined) return "never seen";
  // The Swedish locale formats dates as in ISO 8601.
  const [day, time] = new Date(atMs).toLocaleString("sv").split(" ");
  const [today] = new Date().toLocaleString("sv").split(" ");
  return day === today ? `first seen today ${time?.slice(0, 5)}` : `first seen ${day}`;
}

/**
 * Waits up to ten seconds, and returns the members that do not have the new issuer yet. A member's incarnation is 0
 * until it has reconnected with the new issuer.
 */
async function untilChanged(
  stays: readonly ListedMember[],
  list: () => Promise<ListedCluster>,
): Promise<readonly ListedMember[]> {
  const expected = stays.filter(({ state }) => state === "alive");
  for (let polls = 0; ; polls += 1) {
    const { members } = await list();
    const changed = new Set(members.filter(({ incarnation }) => incarnation > 0).map(({ id }) => id));
    if (polls === MAX_POLLS || expected.every(({ id }) => changed.has(id))) {
      return stays.filter(({ id }) => !changed.has(id));
    }
    await setTimeout(POLL_INTERVAL_MS);
  }
}

function changedText(count: number, away: readonly ListedMember[]): string {
  const changed = `Replaced the issuer on ${count - away.length} of ${count} nodes`;
  if (away.length === 0) return `${changed}.`;
  return `${changed}; ${nameList(away.map(({ name }) => safeText(name)))} will be updated after reconnecting.`;
}

async function firstSeenOf(admin: LocalAdmin): Promise<ReadonlyMap<string, number>> {
  const { firstSeenMs } = await admin.firstSeen({});
  return new Map(Object.entries(firstSeenMs).map(([id, ms]) => [id, Number(ms)]));
}

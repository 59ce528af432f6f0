/** `logmr members retire NAME…`: permanently removes members, alive or dead, and their private logs unless kept elsewhere. */

import { Command } from "commander";
import { nameList } from "../../base/name-list.js";
import { safeText } from "../../base/safe-text.js";
import { CommandError, EXIT, usageError } from "../../client/exit-codes.js";
import { withNode } from "../../client/remote/connect.js";
import type { ListedMember } from "../../wire/wire-cluster.js";
import { ID_SUFFIX_LENGTH, idSuffix, retirementEffects } from "../cluster/member-lines.js";
import { isLastOfItsVersion, refuseToStrandItems } from "../cluster/stranded-items.js";
import { nodeOption } from "../options/listing.js";
import { confirm } from "../output/confirm.js";
import { standardOutput } from "../output/standard-streams.js";

interface RetireFlags {
  readonly node?: string;
  readonly dead: boolean;
  readonly yes: boolean;
}

export function retireCommand(): Command {
  return new Command("retire")
    .description("permanently remove members, alive or dead, and their private logs unless kept elsewhere")
    .argument("[name...]", "a member's name or ID suffix")
    .addOption(nodeOption())
    .option("--dead", "retire all dead members, except those that queries still wait for", false)
    .option("--yes", "skip the confirmation prompt", false)
    .action((names: readonly string[], _flags: RetireFlags, command: Command) =>
      retire(names, command.optsWithGlobals<RetireFlags>()),
    );
}

async function retire(names: readonly string[], { node, dead, yes }: RetireFlags): Promise<void> {
  if (names.length === 0 && !dead) throw usageError("name the members to retire, or pass --dead");
  const { self, members } = await withNode(node, (client) => client.cluster());
  const chosen = new Set([...names.map((name) => findMember(members, name)), ...(dead ? members.filter(isDead) : [])]);
  if (chosen.size === 0) {
    standardOutput().write("No member is dead.\n");
    return;
  }
  const remaining = members.filter((member) => !chosen.has(member));
  const includesSelf = [...chosen].some(({ id }) => id === self);
  const other = remaining.find(({ state, ephemeral, restricted }) => state === "alive" && !ephemeral && !restricted);
  const through = includesSelf ? other?.grpc : node;
  if (other !== undefined) await refuseToStrandItems(through, [...chosen], remaining);
  if (!yes && !(await confirm([...chosen].map((member) => describeRemoval(member, remaining)).join("\n")))) return;
  const label = nameList([...chosen].map(({ name }) => safeText(name)));
  if (includesSelf && other === undefined) {
    const problem = chosen.size === 1 ? "is the only member; stop it" : "are the only members; stop them";
    throw usageError(`${label} ${problem} instead`);
  }
  const counts = await withNode(through, (client) => Promise.all([...chosen].map(({ id }) => client.retire(id))));
  const copies = Math.min(...counts);
  const offline = remaining.filter(({ state, restricted }) => !restricted && (state === "dead" || state === "suspect"));
  const pending = offline.map(
    (absent) =>
      `; ${safeText(absent.name)} is ${absent.away ? "away" : absent.state} and will be updated after reconnecting`,
  );
  const stored = `The change is stored on ${copies} ${copies === 1 ? "member" : "members"}`;
  standardOutput().write(`Retired ${label}. ${stored}${pending.join("")}.\n`);
}

/** A member that is restarting does not count until the wait for it is over. */
const isDead = ({ state, awaitedMs }: ListedMember): boolean => state === "dead" && awaitedMs === undefined;

/**
 * Finds a member by ID, by name, or else by ID suffix. If a replaced machine left two full members with one name, picks the absent one.
 * A restricted node chooses its name and can choose its suffix, so neither wins over another match.
 */
export function findMember(members: readonly ListedMember[], name: string): ListedMember {
  const named = matchesOf(members, name);
  const hasRestricted = named.some(({ restricted }) => restricted);
  const absent = named.filter(({ state }) => state !== "alive");
  const [member, ...others] = absent.length === 1 && !hasRestricted ? absent : named;
  if (member === undefined) {
    const known = members.map((other) => safeText(other.name)).join(", ");
    throw new CommandError(EXIT.input, `no member is named ${JSON.stringify(name)}; the members are ${known}`);
  }
  if (others.length === 0) return member;
  if (hasRestricted) {
    const choices = named.map(
      (one) => `${one.id} (${safeText(one.name)}, ${one.state}, ${one.restricted ? "restricted" : one.listen})`,
    );
    const problem = `${safeText(name)} is the name or the ID suffix of ${named.length} members`;
    throw usageError(`${problem}; use an ID instead: ${choices.join(", ")}`);
  }
  const ids = named.map((one) => `${idSuffix(one)} (${one.state}, ${one.listen})`).join(", ");
  throw usageError(`${named.length} members are named ${safeText(name)}; use an ID suffix instead: ${ids}`);
}

function matchesOf(members: readonly ListedMember[], text: string): readonly ListedMember[] {
  const exact = members.filter(({ id }) => id === text);
  if (exact.length > 0) return exact;
  const byName = members.filter(({ name }) => name === text);
  // One of many IDs ends in any short name.
  const isName = byName.some(({ restricted }) => !restricted || text.length < ID_SUFFIX_LENGTH);
  const suffix = text.replace("\u2026", "");
  return isName ? byName : members.filter(({ id, name }) => name === text || id.endsWith(suffix));
}

function describeRemoval(member: ListedMember, remaining: readonly ListedMember[]): string {
  const running = member.state === "alive" ? ", which is still running" : "";
  const removal = `This permanently removes ${safeText(member.name)} (${idSuffix(member)})${running}.`;
  const stranded = isLastOfItsVersion(member, remaining)
    ? ["No other member has its version, so the rules and dashboards that only it has will be lost."]
    : [];
  return [removal, ...retirementEffects(member, remaining), ...stranded].join(" ");
}

/** `logmr members retire NAME`: takes a member out for good, also a dead one, and with it the files that only it has. */

import { createInterface } from "node:readline/promises";
import { Command } from "commander";
import { safeText } from "../../base/safe-text.js";
import { CommandError, EXIT } from "../../client/exit-codes.js";
import { withNode } from "../../client/remote/connect.js";
import type { ListedMember } from "../../node/adapters/grpc/wire-cluster.js";
import { idEnd, lossText } from "../cluster/member-lines.js";
import { nodeOption } from "../output/listing.js";
import { standardOutput } from "../output/standard-streams.js";

export function retireCommand(): Command {
  return new Command("retire")
    .description("take a member out for good, also a dead one, and with it the files that only it has")
    .argument("<name>", "its name, or the end of its id")
    .addOption(nodeOption())
    .option("--yes", "do not ask first", false)
    .action(async (name: string, flags: { readonly node?: string; readonly yes: boolean }, command: Command) => {
      const { node } = command.optsWithGlobals<{ readonly node?: string }>();
      await retire(name, node, flags.yes);
    });
}

async function retire(name: string, node: string | undefined, isAgreed: boolean): Promise<void> {
  const { self, members } = await withNode(node, (client) => client.cluster());
  const member = chosen(members, name);
  if (!isAgreed && !(await isRight(member))) return;
  const other = members.find(({ id, state }) => id !== self && state === "alive");
  if (member.id === self && other === undefined) {
    throw new CommandError(EXIT.usage, `${safeText(member.name)} is the only member; stop it instead`);
  }
  const asked = member.id === self ? other?.grpc : node;
  const copies = await withNode(asked, (client) => client.retire(member.id));
  const later = members.filter(({ id, state }) => id !== member.id && (state === "dead" || state === "suspect"));
  const unaware = later.map(
    (absent) => `; ${safeText(absent.name)} is ${absent.away ? "away" : absent.state} and will hear of it`,
  );
  const kept = `${copies} ${copies === 1 ? "member has" : "members have"} that on disk`;
  standardOutput().write(`${safeText(member.name)} is retired. ${kept}${unaware.join("")}.\n`);
}

/** Of several members with the name the one that does not live: its machine was replaced. */
export function chosen(members: readonly ListedMember[], name: string): ListedMember {
  const named = members.filter((member) => member.name === name || member.id.endsWith(name.replace("\u2026", "")));
  const absent = named.filter(({ state }) => state !== "alive");
  const [member, ...others] = absent.length === 1 ? absent : named;
  if (member === undefined) {
    const known = members.map((other) => safeText(other.name)).join(", ");
    throw new CommandError(EXIT.input, `there is no member ${JSON.stringify(name)}; there are ${known}`);
  }
  if (others.length === 0) return member;
  const ids = named.map((one) => `${idEnd(one)} (${one.state}, ${one.listen})`).join(", ");
  throw new CommandError(
    EXIT.usage,
    `${named.length} members are named ${safeText(name)}; give the end of an id: ${ids}`,
  );
}

async function isRight(member: ListedMember): Promise<boolean> {
  const loss = lossText(member);
  const lives = member.state === "alive" ? ", and it is alive," : "";
  const what = loss === undefined ? "" : `, and with it what only it has: ${loss}`;
  const question = `${safeText(member.name)} (${idEnd(member)})${lives} goes for good${what}.`;
  if (process.stdin.isTTY !== true) throw new CommandError(EXIT.usage, `${question} Say --yes if that is right`);
  const terminal = createInterface({ input: process.stdin, output: process.stderr });
  try {
    return /^y(es)?$/i.test((await terminal.question(`${question} Right? [y/N] `)).trim());
  } finally {
    terminal.close();
  }
}

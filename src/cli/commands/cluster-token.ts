/** `logmr cluster token`: creates a token with which a node joins or a user signs in. */

import { Command, InvalidArgumentError, Option } from "commander";
import { shortDuration } from "../../base/duration.js";
import { splitList } from "../../base/glob-braces.js";
import { safeText } from "../../base/safe-text.js";
import { usageError } from "../../client/exit-codes.js";
import type { UserGrant } from "../../generated/logmr/v1/admin.js";
import { withAdmin } from "../cluster/local-admin.js";
import { loopbackNote } from "../cluster/loopback-note.js";
import { dataDirOption } from "../options/data-dir-option.js";
import { maskOption } from "../options/mask-option.js";
import { parseDuration, wholeNumber } from "../options/value-parsers.js";
import { standardError, standardOutput } from "../output/standard-streams.js";

interface TokenFlags {
  readonly dataDir?: string;
  readonly uses: number;
  readonly reusable: boolean;
  readonly restricted: boolean;
  readonly for: number;
  readonly user?: string;
  readonly roles: readonly string[];
  readonly sources: readonly string[];
  readonly valid: number;
  readonly renewFor?: number;
  readonly maxJobs?: number;
  readonly mask?: string;
}

const MAX_USES = 1_000;
const MAX_JOBS = 1_000;
const USER_FLAGS: readonly string[] = ["roles", "sources", "valid", "renew-for", "max-jobs", "mask"];

function names(text: string): readonly string[] {
  // An unset shell variable must not grant all sources.
  if (/^[\s,]*$/.test(text)) throw new InvalidArgumentError("Expected at least one name.");
  return splitList(text).map((name) => name.trim());
}

const option = <Value>(flag: string, text: string, parse: (text: string) => Value, value: string): Option =>
  new Option(flag, text).argParser(parse).default(parse(value), value);

export function tokenCommand(): Command {
  return new Command("token")
    .description("create a token for a node to join or, with --user, for a user to sign in")
    .addOption(dataDirOption())
    .addOption(option("--uses <count>", "allow the token to be used this many times", wholeNumber(1, MAX_USES), "1"))
    .addOption(
      new Option("--reusable", "let any number of nodes join, even after this node stops")
        .conflicts(["uses", "user"])
        .default(false),
    )
    .addOption(
      new Option("--restricted", "admit a node that serves only its own logs of --sources, and only dials out")
        .conflicts("user")
        .default(false),
    )
    .addOption(option("--for <time>", "expire the token after this time", parseDuration, "30m"))
    .option("--user <name>", "create a sign-in token for this person or program")
    .addOption(
      option("--roles <roles>", "grant the user these roles: metrics, read, submit, admin, code", names, "read,submit"),
    )
    .addOption(
      new Option(
        "--sources <names>",
        "limit the user or the restricted node to these sources; a user can have globs, such as 'web,pods:shop_*/**'",
      )
        .argParser(names)
        .default([], "all"),
    )
    .addOption(maskOption("hide these values from the user"))
    .addOption(option("--valid <time>", "expire the user's certificate after this time", parseDuration, "90d"))
    .option("--renew-for <time>", "let the certificate renew itself until this long after the sign-in", parseDuration)
    .addOption(
      new Option("--max-jobs <count>", "limit the user's unfinished jobs (default: the nodes' --max-jobs)").argParser(
        wholeNumber(1, MAX_JOBS),
      ),
    )
    .action(async (flags: TokenFlags, command: Command) => {
      if (flags.user === undefined) refuseUserFlags(command, flags);
      const user = flags.user === undefined ? undefined : userOf(flags.user, flags);
      const request = {
        uses: flags.uses,
        redeemMs: BigInt(flags.for),
        user,
        reusable: flags.reusable,
        restrictedSources: flags.restricted ? [...flags.sources] : [],
      };
      const { token, address, warnings } = await withAdmin(flags.dataDir, (admin) => admin.createToken(request));
      for (const warning of warnings) standardError().write(`logmr: warning: ${safeText(warning)}\n`);
      const stream = standardOutput();
      if (stream.isTTY !== true) {
        stream.write(`${token}\n`);
        return;
      }
      const note = loopbackNote(address);
      stream.write(`${invitation(flags)} ${address} --token ${token}\n${note === undefined ? "" : `${note}\n`}`);
    });
}

function refuseUserFlags(command: Command, { restricted, sources }: TokenFlags): void {
  if (restricted && sources.length === 0)
    throw usageError("--restricted needs --sources with the names that the node may offer, as in web,system");
  const refused = USER_FLAGS.filter((name) => !restricted || name !== "sources");
  const given = command.options.find(
    (flag) => refused.includes(flag.name()) && command.getOptionValueSource(flag.attributeName()) === "cli",
  );
  if (given === undefined) return;
  const reason = restricted
    ? "it does not apply to a restricted node"
    : "without it, the token admits a node, which can read every log and never expires";
  throw usageError(`${given.long} needs --user NAME; ${reason}`);
}

function invitation({ user, uses, restricted, reusable, for: forMs }: TokenFlags): string {
  const times = reusable ? "any number of times" : uses === 1 ? "once" : `${uses} times`;
  const command = user === undefined ? "logmr-node --join" : "logmr login";
  return `For ${user ?? (restricted ? "a restricted node" : "a new node")} (usable ${times} within ${shortDuration(forMs)}):  ${command}`;
}

const userOf = (name: string, { roles, sources, valid, renewFor, maxJobs, mask }: TokenFlags): UserGrant => ({
  name,
  ...(mask === undefined ? { roles: [...roles] } : { roles: [], masked: { roles: [...roles], mask } }),
  sources: [...sources],
  validMs: BigInt(valid),
  renewForMs: renewFor === undefined ? undefined : BigInt(renewFor),
  maxJobs,
});

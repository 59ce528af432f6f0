/** `logmr members`: lists the members of a cluster, as seen by one node. */

import { Command } from "commander";
import { compare } from "../../base/compare.js";
import { describeSkew } from "../../base/duration.js";
import { withNode } from "../../client/remote/connect.js";
import type { ListedCluster } from "../../client/remote/node-client.js";
import { blockedText } from "../../cluster/reachability/blocked-port.js";
import type { ListedMember } from "../../wire/wire-cluster.js";
import { commonVersion, memberLines, summaryLines, versionOf } from "../cluster/member-lines.js";
import { type ListingColumn, type ListingFormat, listingText, nodeOption } from "../options/listing.js";
import { oneOf } from "../options/value-parsers.js";
import { wrappedFor } from "../output/print-message.js";
import { printNotes } from "../output/result-notes.js";
import { standardOutput } from "../output/standard-streams.js";
import { retireCommand } from "./retire.js";

const COLUMNS: readonly ListingColumn<ListedMember>[] = [
  { name: "name", type: "string", value: (member) => member.name },
  { name: "state", type: "string", value: (member) => (member.away === true ? "away" : member.state) },
  { name: "version", type: "string", value: versionOf, dropOrder: 6 },
  { name: "listen", type: "string", value: (member) => member.listen, dropOrder: 4 },
  { name: "grpc", type: "string", value: (member) => (member.restricted ? "restricted" : member.grpc) },
  { name: "threads", type: "i64", value: (member) => BigInt(member.threads), dropOrder: 3 },
  { name: "zone", type: "string", value: (member) => member.zone },
  { name: "sources", type: "string", value: (member) => member.sources.map(({ name }) => name).join(" ") },
  {
    name: "clock",
    type: "string",
    value: ({ clockSkewMs }) => (clockSkewMs ? describeSkew(clockSkewMs) : ""),
    dropOrder: 5,
  },
  { name: "semantics", type: "i64", value: (member) => BigInt(member.semanticsVersion), dropOrder: 1 },
  { name: "id", type: "string", value: (member) => member.id, dropOrder: 2 },
];

const FORMATS = ["text", "table", "json"] as const;

interface MembersFlags {
  readonly node?: string;
  readonly all: boolean;
  readonly output?: "text" | ListingFormat;
}

function noteBlocked(members: readonly ListedMember[]): void {
  for (const { name, blocked = [] } of members) {
    printNotes(blocked.map((port) => `${name}: ${blockedText(port, members)}`));
  }
}

/** Returns the heading with the cluster id and, if all members run the same one, the version. Nodes of protocol version 2 do not report an id. */
function clusterLines({ self, members }: ListedCluster): readonly string[] {
  const cluster = members.find(({ id }) => id === self)?.cluster;
  const version = commonVersion(members);
  return cluster === undefined ? [] : [`cluster ${cluster}${version === undefined ? "" : `, version ${version}`}`];
}

const byName = (left: ListedMember, right: ListedMember): number => compare(left.name, right.name);

export function membersCommand(): Command {
  return new Command("members")
    .addOption(nodeOption())
    .option("--all", "include retired members", false)
    .option(
      "--output <format>",
      "print as text (with hints), table (with addresses) or json (default: text on a terminal, otherwise json)",
      oneOf(FORMATS, { terminal: "text" }),
    )
    .addCommand(retireCommand())
    .action(async ({ node, all, output }: MembersFlags) => {
      const listed = await withNode(node, (client) => client.cluster(all));
      const members = [...listed.members].sort(byName);
      const stream = standardOutput();
      const format = output ?? (stream.isTTY === true ? "text" : "json");
      // A script may read the text, so only a terminal gets the summary.
      const linesOf = stream.isTTY === true ? summaryLines : memberLines;
      if (format === "text")
        stream.write(wrappedFor(stream, `${[...clusterLines(listed), ...linesOf(members)].join("\n")}\n`, 4));
      else stream.write(listingText(members, COLUMNS, format, stream));
      noteBlocked(members);
    });
}

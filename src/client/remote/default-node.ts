/**
 * Chooses the node for a command without `--node`: `$LOGMR_NODE`, then a full node on this machine, then the cluster that
 * the user is signed in to, and then a restricted node on this machine.
 */

import { existsSync, readdirSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { nameList } from "../../base/name-list.js";
import { orElse } from "../../base/or-else.js";
import { enrollmentFile } from "../../credentials/secret-files.js";
import { connectOptions, isSocketAddress, socketAddress } from "../../transport/grpc/node-address.js";
import { adminSocket } from "../../transport/local/admin-socket.js";
import { defaultDataDir } from "../../transport/local/default-data-dir.js";
import { CommandError, EXIT, usageError } from "../exit-codes.js";
import { addressesOf, allSignedIn } from "./signed-in.js";

/** The data directory of the systemd service in deploy/systemd. */
export const SERVICE_DATA_DIR = "/var/lib/logmr";

/** Returns the default node's addresses, separated by commas, or undefined if there is none. */
export function defaultNode(): string | undefined {
  if (process.env.LOGMR_NODE) return process.env.LOGMR_NODE;
  // A data directory that was named explicitly never falls back to another cluster.
  const named = process.env.LOGMR_DATA_DIR;
  if ((named && !isUnused(named)) || findAdminSocket(dataDirsToSearch().filter(isOfFullNode))) return localNode();
  const [signedIn, another] = allSignedIn();
  if (signedIn === undefined && (named || hasOwnNode())) return localNode();
  if (another === undefined) return signedIn && addressesOf(signedIn).join(",");
  const clusters = allSignedIn().map(({ cluster, nodes }) => `${cluster} (${nodes.join(",")})`);
  throw usageError(`you are signed in to ${nameList(clusters)}; choose a cluster with --node`);
}

/** The image names its data directory also in a container that runs only the client. It is the user's home directory too. */
const isUnused = (dataDir: string): boolean =>
  orElse(() => readdirSync(dataDir).every((name) => name.startsWith(".") || name === "lost+found"), false);

const isOfFullNode = (dataDir: string): boolean => !existsSync(enrollmentFile(dataDir));

/** Whether an address is the admin socket of a restricted node. */
export function isRestrictedSocket(address: string): boolean {
  const target = isSocketAddress(address) ? connectOptions(address) : undefined;
  return target !== undefined && "path" in target && !isOfFullNode(dirname(dirname(target.path)));
}

/** Whether this user can reach a local node through its admin socket, which needs no certificate. */
export const hasOwnNode = (): boolean => findAdminSocket(dataDirsToSearch()) !== undefined;

/** Returns the address of a local node's admin socket. Throws a CommandError if this user cannot reach one. */
export function localNode(dataDir?: string): string {
  const directories = dataDirsToSearch(dataDir);
  const socket = findAdminSocket(directories);
  if (socket !== undefined) return socketAddress(socket);
  throw new CommandError(
    EXIT.unreachable,
    `no node is running with the data directory ${directories.join(" or ")}, or it belongs to another user; ` +
      "run this command as the node's user, or pass a different --data-dir",
  );
}

const dataDirsToSearch = (dataDir = process.env.LOGMR_DATA_DIR): readonly string[] =>
  dataDir ? [dataDir] : [defaultDataDir(), SERVICE_DATA_DIR];

const findAdminSocket = (dataDirs: readonly string[]): string | undefined =>
  dataDirs.flatMap((dataDir) => adminSocket(resolve(dataDir)) ?? []).find((socket) => existsSync(socket));

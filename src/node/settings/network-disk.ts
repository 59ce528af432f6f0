/** Refuses data directories on network file systems, where the store's memory mapping and locking are unsafe. */

import { existsSync, statfsSync } from "node:fs";
import { dirname } from "node:path";
import { ConfigError } from "./config.js";

/** Keyed by the magic numbers in linux/magic.h. */
const NETWORK_DISKS: ReadonlyMap<number, string> = new Map([
  [0x6969, "NFS"],
  [0x517b, "SMB"],
  [0xfe534d42, "SMB"],
  [0xff534d42, "CIFS"],
  [0x5346414f, "AFS"],
  [0x00c36400, "Ceph"],
]);

/** Throws a {@link ConfigError} for a network file system. `typeOf` returns the magic number for a path. */
export function refuseNetworkDisk(
  dataDir: string,
  typeOf: (path: string) => number = (path) => statfsSync(path).type,
): void {
  if (process.platform !== "linux") return;
  let existing = dataDir;
  while (!existsSync(existing) && dirname(existing) !== existing) existing = dirname(existing);
  // Large magic numbers may be reported as negative.
  const disk = NETWORK_DISKS.get(typeOf(existing) >>> 0);
  if (disk === undefined) return;
  const reason = "memory-mapped files can lose data on a network file system";
  throw new ConfigError(
    "bad-value",
    `the data directory ${dataDir} is on ${disk}: ${reason}. Choose a local directory with --data-dir`,
  );
}

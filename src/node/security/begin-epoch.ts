import { type ClusterFile, epochOf } from "../../credentials/cluster-file.js";
import type { Log } from "../../ports/log.js";
import type { NodeDriver } from "../driver/node-driver.js";
import type { Trust } from "./trust.js";

/** Returns the listener that restarts membership when the issuer changes. `before` is the previous cluster file. */
export const beginEpoch =
  (trust: Trust, driver: Pick<NodeDriver, "begin">, log: Log) =>
  (before: ClusterFile): void => {
    const { file } = trust;
    if (file.number === before.number) {
      log.error(
        {},
        "Two issuers were created concurrently and this node's was discarded; run logmr cluster remove again",
      );
    } else {
      log.warn({}, "The cluster has a new issuer; all users must sign in again");
    }
    driver.begin(epochOf(file));
  };

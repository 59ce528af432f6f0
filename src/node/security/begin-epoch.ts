import type { Log } from "../../ports/log.js";
import type { NodeDriver } from "../driver/node-driver.js";
import { type ClusterFile, epochOf } from "./cluster-file.js";
import type { Trust } from "./trust.js";

/** What a running node does when its cluster has a new issuer, `before` being the file that it had. */
export const beginEpoch =
  (trust: Trust, driver: Pick<NodeDriver, "begin">, log: Log) =>
  (before: ClusterFile): void => {
    const { file } = trust;
    if (file.number === before.number) {
      log.error(
        {},
        "Two new issuers were made at a time, and this node had the one that lost: repeat logmr cluster remove",
      );
    } else {
      log.warn({}, "The cluster has a new issuer: people and programs have to sign in again");
    }
    driver.begin(epochOf(file));
  };

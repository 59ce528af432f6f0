import type { Log } from "../../ports/log.js";
import { processClock } from "../../runtime/clock.js";
import { type Audit, writeAudit } from "../adapters/grpc/services/audit-calls.js";
import type { NodeService } from "../node-service.js";
import type { Trust } from "../security/trust.js";
import type { QueueConfig } from "../settings/config.js";
import { readTokenFile } from "../settings/credentials.js";
import type { JobAdmission } from "../small/small-service.js";
import { JobQueue } from "./job-queue.js";

/** Starts to consume the queue, and returns a function that stops it. Throws a ConfigError for unreadable credentials. */
export function startQueue(
  config: QueueConfig,
  node: NodeService,
  admission: JobAdmission,
  { trust, audit }: { readonly trust: Trust | undefined; readonly audit: Audit | undefined },
  log: Log,
): () => Promise<void> {
  const credentials = config.credentialsFile === undefined ? undefined : readTokenFile(config.credentialsFile);
  trust?.users.record(config.submitter.name);
  const queue = new JobQueue(config, {
    node,
    admission,
    clock: processClock,
    log,
    openBroker: async () =>
      await (await import("../../transport/nats/client.js")).openBroker({ ...config, credentials }),
    isRevoked: (user) => (trust?.revocationList.countOf(user) ?? 0) > 0,
    audit: (entry) => audit && writeAudit(audit, entry),
  });
  void queue.run();
  return () => queue.stop();
}

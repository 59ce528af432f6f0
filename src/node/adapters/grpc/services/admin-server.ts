/**
 * The gRPC server on the admin socket, which only the node's own user can open. It offers the regular services plus
 * `logmr.v1.Admin`. It is a separate server so that a bug in certificate handling cannot expose the admin service.
 */

import { chmodSync, mkdirSync, rmSync } from "node:fs";
import { ServerCredentials } from "@grpc/grpc-js";
import { type AdminServer, AdminService } from "../../../../generated/logmr/v1/admin.js";
import type { Log } from "../../../../ports/log.js";
import { GuardedServer } from "../../../../transport/grpc/guarded-server.js";
import { socketAddress } from "../../../../transport/grpc/node-address.js";
import { ADMIN_DIRECTORY_MODE, adminDirectory, adminSocket } from "../../../../transport/local/admin-socket.js";
import type { Audit } from "./audit-calls.js";
import type { ServedNode } from "./cluster-service.js";
import { refuseClusterWideCalls } from "./cluster-wide-calls.js";
import { Gate } from "./gate.js";
import { addReflection } from "./reflection.js";
import { addNodeServices, bind, stopServer } from "./server.js";

/** Time allowed for in-flight calls to finish during shutdown. */
const STOP_GRACE_MS = 1_000;

/** Listens until the returned function is called. Logs a warning if the socket cannot be created. */
export async function openAdminServer(
  dataDir: string,
  served: ServedNode,
  admin: AdminServer,
  log: Log,
  audit: Audit | undefined,
): Promise<() => Promise<void>> {
  const gate = new Gate(undefined, audit, true);
  const refusals = served.isUnlinked === undefined ? [] : [refuseClusterWideCalls];
  const server = new GuardedServer([...gate.interceptors, ...refusals], log);
  addNodeServices(server, gate, served);
  server.addService(AdminService, admin);
  addReflection(server);
  try {
    const socket = adminSocket(dataDir);
    if (socket === undefined) throw new Error("its path is too long");
    mkdirSync(adminDirectory(dataDir), { recursive: true });
    chmodSync(adminDirectory(dataDir), ADMIN_DIRECTORY_MODE);
    rmSync(socket, { force: true });
    await bind(server, socketAddress(socket), ServerCredentials.createInsecure());
  } catch (error) {
    log.warn(
      { reason: String(error) },
      "Cannot create the admin socket in the data directory; local commands need --node",
    );
  }
  return () => stopServer(server, STOP_GRACE_MS);
}

/** A client for the `logmr.v1.Admin` service on the socket of a local node. */

import { Client, credentials, type ServiceError, status } from "@grpc/grpc-js";
import { AdminService } from "../../generated/logmr/v1/admin.js";
import { callMethod, type Stub, stubOf } from "../../transport/grpc/call-method.js";
import { CLIENT_CHANNEL_OPTIONS } from "../../transport/grpc/channel.js";

/** Each call rejects with the node's error message. */
export type LocalAdmin = Stub<AdminService> & { close(): void };

/** `address` has the form `unix:PATH`. */
export function openAdmin(address: string): LocalAdmin {
  const client = new Client(address, credentials.createInsecure(), CLIENT_CHANNEL_OPTIONS);
  const fail = ({ code, details }: ServiceError): never => {
    throw new Error(code === status.UNAVAILABLE ? "the node is not responding" : details);
  };
  const calls = stubOf(AdminService, (method, request) => callMethod(client, method, request).catch(fail));
  return { ...calls, close: () => client.close() };
}

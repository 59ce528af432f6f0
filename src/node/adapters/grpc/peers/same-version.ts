/**
 * Keeps the calls between nodes within one semantics version. Both ends state theirs in a header. The gate refuses a caller with
 * another one, and a caller discards such a response, since the node at an address can be replaced before its member record is.
 */

import {
  InterceptingCall,
  type Interceptor,
  type Metadata,
  ServerInterceptingCall,
  type ServerInterceptor,
  type StatusObject,
  status,
} from "@grpc/grpc-js";
import { packageVersion } from "../../../../base/package-root.js";
import { versionText } from "../../../../cluster/work-view.js";
import { SEMANTICS_VERSION } from "../../../../job/manifest.js";
import { refusal } from "../../../../wire/error-details.js";
import { isBetweenNodes } from "../../../security/rights.js";

export const SEMANTICS_HEADER = "logmr-semantics";

/** The calls that a node may make to a member of any version. Their messages only gain optional fields. */
const CROSSES_VERSIONS: ReadonlySet<string> = new Set([
  "/logmr.v1.Exchange/Who",
  "/logmr.v1.Exchange/Carry",
  "/logmr.v1.Cluster/GetHealth",
  "/logmr.v1.Cluster/ClearCache",
]);

const isSameVersion = (metadata: Metadata): boolean => metadata.get(SEMANTICS_HEADER)[0] === String(SEMANTICS_VERSION);

function withVersion(metadata: Metadata): Metadata {
  metadata.set(SEMANTICS_HEADER, String(SEMANTICS_VERSION));
  return metadata;
}

function mismatch(): StatusObject {
  const own = versionText({ version: packageVersion(), semanticsVersion: SEMANTICS_VERSION });
  const problem = `the two nodes run different versions of logmr, and one of them has ${own}; run the same version on all nodes`;
  return refusal(status.FAILED_PRECONDITION, problem, { reason: "OTHER_VERSION" });
}

/** The callee's end. A method that users may also call, such as `Forget`, is checked if a node has forwarded the call. */
export const refuseOtherVersions: ServerInterceptor = ({ path }, call) => {
  let isFromNode = isBetweenNodes(path) && !CROSSES_VERSIONS.has(path);
  return new ServerInterceptingCall(call, {
    start: (next) =>
      next({
        onReceiveMetadata: (metadata, pass) => {
          isFromNode ||= metadata.get(SEMANTICS_HEADER).length > 0;
          if (isFromNode && !isSameVersion(metadata)) call.sendStatus(mismatch());
          else pass(metadata);
        },
      }),
    sendMetadata: (metadata, next) => next(isFromNode ? withVersion(metadata) : metadata),
  });
};

const requireSameVersion: Interceptor = (options, nextCall) => {
  const call = nextCall(options);
  if (CROSSES_VERSIONS.has(options.method_definition.path)) return new InterceptingCall(call);
  let isRefused = false;
  return new InterceptingCall(call, {
    start: (metadata, listener, next) =>
      next(withVersion(metadata), {
        onReceiveMetadata: (received: Metadata) => {
          isRefused = !isSameVersion(received);
          if (isRefused) call.cancelWithStatus(status.CANCELLED, "the callee has another version");
          else listener.onReceiveMetadata(received);
        },
        onReceiveMessage: (message: unknown) => {
          if (!isRefused) listener.onReceiveMessage(message);
        },
        onReceiveStatus: (received: StatusObject) => listener.onReceiveStatus(isRefused ? mismatch() : received),
      }),
  });
};

/** The caller's end, as options for every client with which a node calls another. */
export const SAME_VERSION = { interceptors: [requireSameVersion] };

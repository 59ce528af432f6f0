/** Issues a node's own certificate in a short-lived thread, because the X.509 library would otherwise occupy 2 MB for the node's lifetime. */

import type { NodeId } from "../../base/ids.js";
import type { Credential } from "../../credentials/certificates.js";
import type { ClusterFile } from "../../credentials/cluster-file.js";
import { ServiceThread } from "../../runtime/service-thread.js";

export interface SignerOperations {
  issue(request: { readonly file: ClusterFile; readonly id: NodeId }): Promise<Credential>;
}

/** Throws if the issuer in `file` is unusable. */
export async function issueOwnCredential(file: ClusterFile, id: NodeId): Promise<Credential> {
  const signer = new ServiceThread<SignerOperations>({ name: "signer", log: undefined, workerOptions: () => ({}) });
  const credential = await signer.call("issue", { file, id });
  await signer.stop();
  if (credential instanceof Error) throw credential;
  return credential;
}

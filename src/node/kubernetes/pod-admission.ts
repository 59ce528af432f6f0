/**
 * Decides whether a pod may enroll as the restricted node of its Kubernetes node. See
 * https://kubernetes.io/docs/reference/kubernetes-api/authentication-resources/token-review-v1/.
 */

import { messageOf } from "../../base/message-of.js";
import { nameList } from "../../base/name-list.js";
import { isFull, isRetired } from "../../cluster/member.js";
import { isPlaced } from "../../cluster/placement/ring.js";
import type { Log } from "../../ports/log.js";
import type { NodeService } from "../node-service.js";
import type { PodApplicant, PodReviewer, PodVerdict } from "../security/enroll-restricted.js";
import type { PodGrant } from "../settings/kubernetes-settings.js";
import type { KubernetesApi } from "./kubernetes-api.js";

/** A token with this audience is useless at the API server, and one for the API server is useless here. */
const AUDIENCE = "logmr";
/** Since Kubernetes 1.30, a token that is bound to a pod names the pod's node. */
const NODE_NAME = "authentication.kubernetes.io/node-name";
/** Anyone who can connect can cause a request to the API server. */
const MAX_CONCURRENT_REVIEWS = 8;

type ReviewApi = Pick<KubernetesApi, "reviewToken" | "hasNode" | "clusterId">;

const refused = (reason: string): PodVerdict => ({ kind: "refused", reason });
const deferred = (reason: string): PodVerdict => ({ kind: "deferred", reason });

export class PodAdmission implements PodReviewer {
  /** Undefined until this node is running. */
  node: Pick<NodeService, "view" | "retire"> | undefined;
  readonly #grant: PodGrant;
  readonly #api: ReviewApi;
  readonly #log: Log;
  #reviews = 0;
  #hasWarned = false;

  constructor(grant: PodGrant, api: ReviewApi, log: Log) {
    this.#grant = grant;
    this.#api = api;
    this.#log = log;
  }

  async review(pod: PodApplicant): Promise<PodVerdict> {
    if (this.#reviews >= MAX_CONCURRENT_REVIEWS) return deferred("it is busy enrolling other pods");
    this.#reviews++;
    try {
      const problem = await this.#problemWithToken(pod);
      const cluster = await this.#api.clusterId();
      if (cluster === undefined) throw new Error("--kubernetes-account has no ca.crt");
      this.#hasWarned = false;
      return problem === undefined ? this.#admit(pod, cluster) : refused(problem);
    } catch (error) {
      if (!this.#hasWarned) this.#log.warn({ reason: messageOf(error) }, "Cannot review the token of a pod");
      this.#hasWarned = true;
      return deferred("it cannot use the Kubernetes API; see its log");
    } finally {
      this.#reviews--;
    }
  }

  async #problemWithToken({ token, name }: PodApplicant): Promise<string | undefined> {
    const { authenticated, audiences, user } = token === "" ? {} : await this.#api.reviewToken(token, AUDIENCE);
    // An authenticator that ignores audiences returns none.
    if (authenticated !== true || !audiences?.includes(AUDIENCE))
      return `Kubernetes rejected the token; use the projected token of a running pod, with the audience "${AUDIENCE}"`;
    if (user?.username !== `system:serviceaccount:${this.#grant.account}`)
      return `the token belongs to ${user?.username}, which is not the account in --kubernetes-enroll`;
    const [node] = user.extra?.[NODE_NAME] ?? [];
    if (node === undefined) return "the token names no Kubernetes node; use a pod's token on Kubernetes 1.30 or newer";
    if (node !== name) return `the pod runs on the Kubernetes node ${node}; pass --name ${node}`;
    // The review checks that the pod exists, but not that its node does.
    return (await this.#api.hasNode(node)) ? undefined : `the Kubernetes node ${node} was deleted`;
  }

  #admit({ id, name, offered }: PodApplicant, provenIn: string): PodVerdict {
    const [{ node }, { sources }] = [this, this.#grant];
    if (node === undefined) return deferred("it is starting");
    // During an upgrade, a pod may get a new source before the full nodes do.
    if (!offered.every((source) => sources.includes(source)))
      return deferred(`its --kubernetes-enroll-sources allows only ${nameList(sources)}`);
    const namesakes = node.view().members.filter((member) => member.name === name && member.id !== id);
    const predecessor = namesakes.find((member) => !isRetired(member) && !isFull(member));
    if (predecessor === undefined)
      return { kind: "proven", node: { id, name, sources, provenIn }, hasPredecessor: namesakes.length > 0 };
    if (isPlaced(predecessor)) return deferred(`another member named ${name} is still running`);
    this.#log.info({ member: name }, "Retiring a dead member, because a new pod has proven its name");
    node.retire(predecessor.id, () => undefined);
    return deferred(`it is retiring the previous member named ${name}`);
  }
}

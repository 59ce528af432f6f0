/** A client for the `logmr.v1.Admin` service on the socket of a local node. */

import { credentials, type ServiceError, status } from "@grpc/grpc-js";
import {
  AdminClient,
  type ApplySsoResponse,
  type CreateTokenRequest,
  type CreateTokenResponse,
  type FirstSeenResponse,
  type GetSsoResponse,
  type SsoSettings,
} from "../../generated/logmr/v1/admin.js";
import { CLIENT_CHANNEL_OPTIONS } from "../../transport/grpc/channel.js";

type Done<Response> = (error: ServiceError | null, response: Response) => void;

export class LocalAdmin {
  readonly #client: AdminClient;

  /** `address` has the form `unix:PATH`. */
  constructor(address: string) {
    this.#client = new AdminClient(address, credentials.createInsecure(), CLIENT_CHANNEL_OPTIONS);
  }

  createToken(request: CreateTokenRequest): Promise<CreateTokenResponse> {
    return call((done) => this.#client.createToken(request, done));
  }

  /** Without settings, turns single sign-on off. */
  applySso(settings: SsoSettings | undefined): Promise<ApplySsoResponse> {
    return call((done) => this.#client.applySso({ settings }, done));
  }

  getSso(): Promise<GetSsoResponse> {
    return call((done) => this.#client.getSso({}, done));
  }

  async firstSeen(): Promise<ReadonlyMap<string, number>> {
    const { firstSeenMs } = await call<FirstSeenResponse>((done) => this.#client.firstSeen({}, done));
    return new Map(Object.entries(firstSeenMs).map(([id, ms]) => [id, Number(ms)]));
  }

  /**
   * Replaces the issuer, which removes every member except this node and the IDs in `stays`. `recoveryKey` is in PEM
   * format.
   */
  async renew(recoveryKey: string, stays: readonly string[]): Promise<void> {
    await call((done) => this.#client.renew({ recoveryKey, stays: [...stays] }, done));
  }

  close(): void {
    this.#client.close();
  }
}

/** Rejects with the node's error message. */
function call<Response>(start: (done: Done<Response>) => unknown): Promise<Response> {
  return new Promise((resolve, reject) => {
    start((error, response) => {
      if (error === null) resolve(response);
      else reject(new Error(error.code === status.UNAVAILABLE ? "the node is not responding" : error.details));
    });
  });
}

/** The types with which a module calls a gRPC service that it loads itself. */

import type { ChannelCredentials, Client, ClientOptions, ServiceError } from "@grpc/grpc-js";

/** The constructor of a generated client. */
export type ServiceClass<Service extends Client> = new (
  address: string,
  credentials: ChannelCredentials,
  options?: Partial<ClientOptions>,
) => Service;

export type StartCall<Response> = (
  options: { readonly deadline: number },
  done: (error: ServiceError | null, response: Response) => void,
) => void;

/** Starts a call with a timeout, and translates its error. */
export type RunCall = <Response>(start: StartCall<Response>) => Promise<Response>;

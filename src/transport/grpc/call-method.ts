/** Calls the methods of generated service definitions with promises. */

import type { CallOptions, Client, MethodDefinition, ServiceError } from "@grpc/grpc-js";
import { readStream } from "./read-stream.js";

/** A method that takes one request, such as `ClusterService.revoke`. */
// biome-ignore lint/suspicious/noExplicitAny: a definition both takes and returns its messages
export type Method = MethodDefinition<any, any>;

export type RequestOf<Called extends Method> = Parameters<Called["requestSerialize"]>[0];

/** The messages of a stream are collected. */
export type ResponseOf<Called extends Method> = Called["responseStream"] extends true
  ? ReturnType<Called["responseDeserialize"]>[]
  : ReturnType<Called["responseDeserialize"]>;

/** A function for each method of a service. */
export type Stub<Service extends Readonly<Record<string, Method>>> = {
  readonly [Name in keyof Service]: (request: RequestOf<Service[Name]>) => Promise<ResponseOf<Service[Name]>>;
};

export function stubOf<Service extends Readonly<Record<string, Method>>>(
  service: Service,
  call: (method: Method, request: unknown) => Promise<unknown>,
): Stub<Service> {
  const entries = Object.entries(service).map(([name, method]) => [name, (request: unknown) => call(method, request)]);
  return Object.fromEntries(entries);
}

/** Rejects with a `ServiceError`. Without `timeoutMs`, the call has no deadline. */
export function callMethod<Called extends Method>(
  client: Client,
  { path, requestSerialize: encode, responseDeserialize: decode, responseStream }: Called,
  request: RequestOf<Called>,
  timeoutMs?: number,
): Promise<ResponseOf<Called>> {
  const options: CallOptions = timeoutMs === undefined ? {} : { deadline: Date.now() + timeoutMs };
  return new Promise((resolve, reject) => {
    const end = (error: ServiceError | null, response: unknown): void =>
      error === null ? resolve(response as ResponseOf<Called>) : reject(error);
    const messages: unknown[] = [];
    if (!responseStream) client.makeUnaryRequest(path, encode, decode, request, options, end);
    else
      readStream(
        client.makeServerStreamRequest(path, encode, decode, request, options),
        (message) => messages.push(message),
        (error) => end(error, messages),
      );
  });
}

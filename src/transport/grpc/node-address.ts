/** Node addresses: `HOST:PORT`, or `unix:PATH` for the admin socket of a local node. */

import { formatHostPort, type HostPort, isHostPort, parseHostPort } from "../../base/host-port.js";

const UNIX = "unix:";

export const socketAddress = (path: string): string => `${UNIX}${path}`;

export const isSocketAddress = (address: string): boolean => address.startsWith(UNIX);

/** Returns the options for `net.connect`. Throws a RangeError for an invalid address. */
export const connectOptions = (address: string): HostPort | { readonly path: string } =>
  isSocketAddress(address) ? { path: address.slice(UNIX.length) } : parseHostPort(address);

/** Returns the gRPC target. Throws a RangeError for an invalid address. */
export const grpcTarget = (address: string): string =>
  isSocketAddress(address) ? address : formatHostPort(parseHostPort(address));

/** Returns addresses on the host of `login`: the advertised port, and the next port, since a pair is usually forwarded as a pair. */
export function grpcCandidates(login: string, advertised: string): readonly string[] {
  const { host, port } = parseHostPort(login);
  return [parseHostPort(advertised).port, port + 1]
    .map((each) => formatHostPort({ host, port: each }))
    .filter(isHostPort);
}

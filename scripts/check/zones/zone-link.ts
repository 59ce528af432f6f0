/**
 * A slow link between zones, made of TCP proxies on loopback. Each node advertises the address of its proxies. A proxy
 * delays and counts the bytes of a connection if the calling process is in another zone. Needs Linux, for /proc.
 */

import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { connect, createServer, type Server, type Socket } from "node:net";

/** `data` is the gRPC port. `control` is the peer-to-peer port, with probes and announcements. */
export type Plane = "data" | "control";

export interface LinkEnd {
  readonly zone: string;
  readonly pid: number;
  /** The host that the node listens on, and the one that it advertises. */
  readonly host: string;
  readonly proxyHost: string;
  readonly ports: Readonly<Record<Plane, number>>;
}

export class ZoneLink {
  /** Bytes that have crossed between zones, in both directions. */
  readonly bytes: Record<Plane, number> = { data: 0, control: 0 };
  readonly #oneWayMs: number;
  readonly #ends: LinkEnd[] = [];
  readonly #servers: Server[] = [];

  constructor(roundTripMs: number) {
    this.#oneWayMs = roundTripMs / 2;
  }

  async attach(end: LinkEnd): Promise<void> {
    this.#ends.push(end);
    for (const plane of ["data", "control"] as const) {
      const server = createServer({ noDelay: true }, (caller) => this.#forward(caller, end, plane));
      this.#servers.push(server);
      await new Promise<void>((resolve) => server.listen(end.ports[plane], end.proxyHost, resolve));
    }
  }

  close(): void {
    for (const server of this.#servers) server.close();
  }

  #forward(caller: Socket, to: LinkEnd, plane: Plane): void {
    const socket = socketNameOf(caller);
    const from = this.#ends.find(({ pid }) => descriptorsOf(pid).includes(socket));
    const callee = connect({ host: to.host, port: to.ports[plane], noDelay: true });
    const isCrossing = from !== undefined && from.zone !== to.zone;
    for (const [source, target] of [
      [caller, callee],
      [callee, caller],
    ] as const) {
      source.on("error", () => undefined);
      // Bytes in flight are lost with the connection.
      source.on("close", () => target.destroy());
      if (!isCrossing) source.pipe(target);
      else {
        source.on("data", (chunk: Buffer) => {
          this.bytes[plane] += chunk.length;
          setTimeout(() => target.write(chunk), this.#oneWayMs);
        });
      }
    }
  }
}

/** Returns the name of the caller's end of a connection, as /proc/PID/fd shows it. See proc_net(5). */
function socketNameOf({ remotePort = 0, localPort = 0 }: Socket): string {
  const hex = (port: number): string => `:${port.toString(16).toUpperCase().padStart(4, "0")}`;
  const rows = readFileSync("/proc/net/tcp", "utf8")
    .split("\n")
    .map((line) => line.trim().split(/\s+/));
  const row = rows.find(([, local, remote]) => local?.endsWith(hex(remotePort)) && remote?.endsWith(hex(localPort)));
  return `socket:[${row?.[9]}]`;
}

function descriptorsOf(pid: number): readonly string[] {
  const directory = `/proc/${pid}/fd`;
  return (unlessGone(() => readdirSync(directory)) ?? []).flatMap(
    (name) => unlessGone(() => readlinkSync(`${directory}/${name}`)) ?? [],
  );
}

/** A process may exit, or close a descriptor, at any time. */
function unlessGone<Result>(read: () => Result): Result | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

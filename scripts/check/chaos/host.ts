/** The environment in which the nodes run: one network namespace per node, or loopback. */

/** Controls the network between nodes, which are identified by their index in the arena. */
export interface Links {
  /** Drops the packets from one node to another, or only to its `port`, including those of open connections. */
  cut(from: number, to: number, port?: keyof NodeAddresses): Promise<void>;
  restore(from: number, to: number, port?: keyof NodeAddresses): Promise<void>;
  /** Limits the node's bandwidth in both directions. */
  limitBandwidth(node: number, bitsPerSecond: number): Promise<void>;
  restoreBandwidth(node: number): Promise<void>;
}

export interface NodeAddresses {
  readonly listen: string;
  readonly grpc: string;
  readonly http: string;
}

export interface Host {
  readonly name: "namespaces" | "loopback";
  /** Undefined if the network cannot be controlled. */
  readonly links: Links | undefined;
  readonly addressesOf: (node: number) => NodeAddresses;
  /** Returns a command prefix that runs a program in the node's namespace. */
  readonly commandOf: (node: number) => readonly string[];
  /** Mounts a small, empty disk at `directory`. Returns false if the host cannot mount disks. */
  mountDisk(directory: string, bytes: number): Promise<boolean>;
  unmountDisk(directory: string): Promise<void>;
}

/** A capability of the host that a fault may require. */
export type Capability = "processes" | "links" | "disks";

/** Small databases in MaxMind's format: https://maxmind.github.io/MaxMind-DB/ */

type Record = Readonly<{ [key: string]: string | number | Record }>;

export interface MmdbOptions {
  readonly version: 4 | 6;
  /** Per tree node. */
  readonly recordBits: 24 | 28 | 32;
}

/** `networks` maps address prefixes in binary, such as `00001010`, to their records. */
export function mmdbFile(networks: Readonly<{ [bits: string]: Record }>, { version, recordBits }: MmdbOptions): Buffer {
  const nodes: (readonly [number | string, number | string])[] = [[-1, -1]];
  const data: Buffer[] = [];
  let dataBytes = 0;
  for (const [bits, record] of Object.entries(networks)) {
    let node = 0;
    for (const [depth, bit] of [...bits].entries()) {
      const fork = [...(nodes[node] ?? [])] as [number | string, number | string];
      const side = bit === "0" ? 0 : 1;
      if (depth === bits.length - 1) fork[side] = `${dataBytes}`;
      else if (fork[side] === -1) fork[side] = nodes.push([-1, -1]) - 1;
      nodes[node] = fork;
      node = Number(fork[side]);
    }
    const written = value(record);
    data.push(written);
    dataBytes += written.length;
  }
  // A string is an offset into the records, which start 16 bytes after the tree.
  const numberOf = (fork: number | string): number =>
    typeof fork === "string" ? nodes.length + 16 + Number(fork) : fork === -1 ? nodes.length : fork;
  const tree = nodes.map(([left, right]) => node(numberOf(left), numberOf(right), recordBits));
  const about = { node_count: nodes.length, record_size: recordBits, ip_version: version };
  return Buffer.concat([
    ...tree,
    Buffer.alloc(16),
    ...data,
    Buffer.from("\xab\xcd\xefMaxMind.com", "latin1"),
    value(about),
  ]);
}

function node(left: number, right: number, bits: number): Buffer {
  const hex = (number: number, digits: number): string => number.toString(16).padStart(digits, "0");
  if (bits !== 28) return Buffer.from(hex(left, bits / 4) + hex(right, bits / 4), "hex");
  const [first, second] = [hex(left, 7), hex(right, 7)];
  return Buffer.from(first.slice(1) + first.slice(0, 1) + second.slice(0, 1) + second.slice(1), "hex");
}

/** Encodes a map, a short string, or a four-byte number. */
function value(of: string | number | Record): Buffer {
  if (typeof of === "string") return Buffer.concat([Buffer.of(0x40 | of.length), Buffer.from(of)]);
  if (typeof of === "number") {
    const written = Buffer.from([0xc4, 0, 0, 0, 0]);
    written.writeUInt32BE(of, 1);
    return written;
  }
  const members = Object.entries(of).flatMap(([key, member]) => [value(key), value(member)]);
  return Buffer.concat([Buffer.of(0xe0 | Object.keys(of).length), ...members]);
}

/** The prefix of an IPv4 address in an IPv6 tree. */
export const v4Bits = (...bytes: readonly number[]): string =>
  "0".repeat(96) + bytes.map((byte) => byte.toString(2).padStart(8, "0")).join("");

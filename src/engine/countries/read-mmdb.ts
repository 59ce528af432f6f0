/**
 * Reads the countries from a MaxMind DB file, such as GeoLite2-Country.mmdb or dbip-country-lite.mmdb. The file is a
 * binary trie over the bits of an address, followed by the records that its leaves point to. See
 * https://maxmind.github.io/MaxMind-DB/.
 *
 * mmdb-lib decodes the metadata and the records. It cannot list the networks, and looking up each one takes almost three times as
 * long as walking the trie.
 */

import { Reader, type Response } from "mmdb-lib";
import { CountryRanges } from "./country-table.js";

/** Precedes the metadata at the end of the file. */
const METADATA_MARKER = Buffer.from("\xab\xcd\xefMaxMind.com", "latin1");
/** The zero bytes between the tree and the records. */
const GAP_BYTES = 16;
/** In an IPv6 tree, IPv4 is under `::/96`. */
const V4_DEPTH = 96;
/** Networks are distinguished by this many bits. Anything smaller belongs to one customer. */
const V6_DEPTH = 64;
/** Limit on the average number of visits per node. Several prefixes may share a subtree. */
const MAX_VISITS = 100;

/** The file is not a usable country database. The message follows "FILE: ". */
export class MmdbError extends Error {
  override readonly name = "MmdbError";
}

const damaged = (cause?: unknown): MmdbError => new MmdbError("the database is damaged", { cause });

/** The library has no error class of its own. */
function decoded<Value>(decode: () => Value): Value {
  try {
    return decode();
  } catch (cause) {
    throw damaged(cause);
  }
}

/** Throws an {@link MmdbError}. */
export const readMmdb = (file: Buffer): CountryRanges => new Tree(file).ranges();

class Tree {
  readonly #reader: Reader<Response>;
  readonly #nodes: number;
  /** Two children per node, for bits 0 and 1. Values from the node count upward are leaves. */
  readonly #children: Uint32Array;
  readonly #isV6: boolean;
  /** Caches the country of each leaf. */
  readonly #countries = new Map<number, string>();
  readonly #found = new CountryRanges();
  #visits = 0;

  constructor(file: Buffer) {
    const mark = file.lastIndexOf(METADATA_MARKER);
    if (mark < 0) throw new MmdbError("this is not a MaxMind database (.mmdb)");
    this.#reader = decoded(() => new Reader(file));
    const { nodeCount, recordSize, searchTreeSize, ipVersion } = this.#reader.metadata;
    if (!Number.isInteger(nodeCount) || nodeCount < 0 || searchTreeSize + GAP_BYTES > mark) throw damaged();
    this.#nodes = nodeCount;
    this.#children = childrenOf(file, nodeCount, recordSize);
    this.#isV6 = ipVersion === 6;
  }

  ranges(): CountryRanges {
    let v4 = 0;
    for (let depth = 0; this.#isV6 && depth < V4_DEPTH && v4 < this.#nodes; depth += 1) v4 = this.#next(v4, 0);
    this.#walkV4(v4, 0, 0);
    if (this.#isV6) this.#walkV6(0, 0, 0, 0, v4);
    if (this.#found.isEmpty) throw new MmdbError("the database has no countries: use a country or city database");
    return this.#found;
  }

  #walkV4(node: number, address: number, depth: number): void {
    if (node >= this.#nodes || depth === 32) {
      this.#add(node, 4, 0, address);
      return;
    }
    this.#walkV4(this.#next(node, 0), address, depth + 1);
    this.#walkV4(this.#next(node, 1), address + 2 ** (31 - depth), depth + 1);
  }

  /** `v4` is the root of the IPv4 subtree. Aliases of it, such as 6to4, are skipped here and resolved during lookup. */
  #walkV6(node: number, high: number, low: number, depth: number, v4: number): void {
    if (node >= this.#nodes || node === v4 || depth === V6_DEPTH) {
      // Addresses that start with 64 zero bits are IPv4.
      if (high > 0 || low > 0) this.#add(this.#firstLeaf(node, v4), 6, high, low);
      return;
    }
    const bit = 2 ** (31 - (depth % 32));
    this.#walkV6(this.#next(node, 0), high, low, depth + 1, v4);
    this.#walkV6(this.#next(node, 1), depth < 32 ? high + bit : high, depth < 32 ? low : low + bit, depth + 1, v4);
  }

  #firstLeaf(node: number, v4: number): number {
    let leaf = node;
    while (leaf < this.#nodes && leaf !== v4) leaf = this.#next(leaf, 0);
    return leaf;
  }

  /** Throws if there are far more paths than a valid tree has. */
  #next(node: number, bit: 0 | 1): number {
    this.#visits += 1;
    if (this.#visits > MAX_VISITS * this.#nodes) throw damaged();
    return this.#children[node * 2 + bit] ?? 0;
  }

  /** Adds the network that starts at an address and ends in `leaf`. */
  #add(leaf: number, version: 4 | 6, high: number, low: number): void {
    let country = leaf <= this.#nodes ? "" : this.#countries.get(leaf);
    if (country === undefined) {
      const address = version === 4 ? v4Text(low) : v6Text(high, low);
      country = codeOf(decoded(() => this.#reader.get(address)));
      this.#countries.set(leaf, country);
    }
    this.#found.add(high, low, country);
  }
}

function childrenOf(file: Buffer, nodes: number, bits: number): Uint32Array {
  const children = new Uint32Array(nodes * 2);
  const byte = (at: number): number => file[at] ?? 0;
  const three = (at: number): number => (byte(at) << 16) | (byte(at + 1) << 8) | byte(at + 2);
  for (let node = 0, at = 0; node < nodes; node += 1, at += bits / 4) {
    const [left, right] = [node * 2, node * 2 + 1];
    if (bits === 24) {
      children[left] = three(at);
      children[right] = three(at + 3);
    } else if (bits === 28) {
      // The middle byte holds the top four bits of both children.
      children[left] = ((byte(at + 3) >>> 4) << 24) | three(at);
      children[right] = ((byte(at + 3) & 15) << 24) | three(at + 4);
    } else {
      children[left] = (byte(at) << 24) | three(at + 1);
      children[right] = (byte(at + 4) << 24) | three(at + 5);
    }
  }
  return children;
}

/** The codes that some databases use for private and unknown addresses. */
const NO_COUNTRIES: readonly string[] = ["XX", "ZZ"];

/** MaxMind and DB-IP use `{country: {iso_code: "DE"}}`. Others use `{country_code: "DE"}` or `{country: "DE"}`. */
function codeOf(record: unknown): string {
  const country = member(record, "country");
  const code = member(country, "iso_code") ?? member(record, "country_code") ?? country;
  const text = typeof code === "string" ? code.toUpperCase() : "";
  return /^[A-Z]{2}$/.test(text) && !NO_COUNTRIES.includes(text) ? text : "";
}

const member = (value: unknown, key: string): unknown =>
  typeof value === "object" && value !== null ? Reflect.get(value, key) : undefined;

const v4Text = (address: number): string => [24, 16, 8, 0].map((shift) => (address >>> shift) & 0xff).join(".");

/** Formats the address that starts with these two words. */
const v6Text = (high: number, low: number): string =>
  `${[high >>> 16, high & 0xffff, low >>> 16, low & 0xffff].map((group) => group.toString(16)).join(":")}::`;

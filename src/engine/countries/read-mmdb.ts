/**
 * Countries of a database in MaxMind's format, such as GeoLite2-Country.mmdb or dbip-country-lite.mmdb:
 * a binary tree with a bit of the address at each fork, and behind it the records that its leaves point to.
 * Source: https://maxmind.github.io/MaxMind-DB/
 */

import { CountryRanges } from "./country-table.js";

/** Before the description of the file, which lies at its end. */
const MARK = Buffer.from("\xab\xcd\xefMaxMind.com", "latin1");
/** Zeros between the tree and the records. */
const GAP_BYTES = 16;
/** IPv4 lies below `::/96` of a tree of IPv6. */
const V4_DEPTH = 96;
/** A network is told apart by so many bits: what is smaller belongs to one customer. */
const V6_DEPTH = 64;
/** How often a fork is passed on average, at most: several prefixes may lead to one. */
const MAX_VISITS = 100;

/** Why a file is no database of countries, in words that go on after "FILE: ". */
export class MmdbError extends Error {
  override readonly name = "MmdbError";
}

const damaged = (): MmdbError => new MmdbError("the database is damaged");

/** Throws an {@link MmdbError}. */
export function readMmdb(file: Buffer): CountryRanges {
  try {
    return new Tree(file).ranges();
  } catch (error) {
    // Reading beyond the end.
    if (!(error instanceof RangeError)) throw error;
    throw damaged();
  }
}

class Tree {
  readonly #records: Records;
  readonly #nodes: number;
  /** Two for each node: what follows a 0, and what follows a 1. Beyond the number of nodes they are leaves. */
  readonly #forks: Uint32Array;
  readonly #isV6: boolean;
  /** By the number that leaves have. */
  readonly #countries = new Map<number, string>();
  readonly #found = new CountryRanges();
  #visits = 0;

  constructor(file: Buffer) {
    const mark = file.lastIndexOf(MARK);
    if (mark < 0) throw new MmdbError("this is no MaxMind database (.mmdb)");
    const about = new Records(file.subarray(mark + MARK.length)).value(0);
    const [nodes, forkBits, version] = ["node_count", "record_size", "ip_version"].map((key) => member(about, key));
    if (typeof nodes !== "number" || typeof forkBits !== "number" || ![24, 28, 32].includes(forkBits)) throw damaged();
    const treeBytes = (nodes * forkBits) / 4;
    if (treeBytes + GAP_BYTES > mark) throw damaged();
    this.#nodes = nodes;
    this.#forks = forksOf(file, nodes, forkBits);
    this.#isV6 = version === 6;
    this.#records = new Records(file.subarray(treeBytes + GAP_BYTES, mark));
  }

  ranges(): CountryRanges {
    let v4 = 0;
    for (let depth = 0; this.#isV6 && depth < V4_DEPTH && v4 < this.#nodes; depth += 1) v4 = this.#next(v4, 0);
    this.#walkV4(v4, 0, 0);
    if (this.#isV6) this.#walkV6(0, 0, 0, 0, v4);
    if (this.#found.isEmpty) throw new MmdbError("the database has no countries: take one of countries or cities");
    return this.#found;
  }

  #walkV4(node: number, address: number, depth: number): void {
    if (node >= this.#nodes || depth === 32) {
      this.#found.add(0, address, this.#countryOf(node));
      return;
    }
    this.#walkV4(this.#next(node, 0), address, depth + 1);
    this.#walkV4(this.#next(node, 1), address + 2 ** (31 - depth), depth + 1);
  }

  /** `v4`: the tree of IPv4, which other prefixes lead to as well. */
  #walkV6(node: number, high: number, low: number, depth: number, v4: number): void {
    if (node >= this.#nodes || node === v4 || depth === V6_DEPTH) {
      // What begins with 64 zeros is IPv4.
      if (high > 0 || low > 0) this.#found.add(high, low, this.#countryOf(this.#firstLeaf(node, v4)));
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

  /** Throws where there are more ways than a tree has. */
  #next(node: number, bit: 0 | 1): number {
    this.#visits += 1;
    if (this.#visits > MAX_VISITS * this.#nodes) throw damaged();
    return this.#forks[node * 2 + bit] ?? 0;
  }

  /** The empty text for none. */
  #countryOf(leaf: number): string {
    if (leaf <= this.#nodes) return "";
    const known = this.#countries.get(leaf);
    if (known !== undefined) return known;
    const country = codeOf(this.#records.value(leaf - this.#nodes - GAP_BYTES));
    this.#countries.set(leaf, country);
    return country;
  }
}

function forksOf(file: Buffer, nodes: number, bits: number): Uint32Array {
  const forks = new Uint32Array(nodes * 2);
  const byte = (at: number): number => file[at] ?? 0;
  const three = (at: number): number => (byte(at) << 16) | (byte(at + 1) << 8) | byte(at + 2);
  for (let node = 0, at = 0; node < nodes; node += 1, at += bits / 4) {
    const [left, right] = [node * 2, node * 2 + 1];
    if (bits === 24) {
      forks[left] = three(at);
      forks[right] = three(at + 3);
    } else if (bits === 28) {
      // The byte in the middle has the first four bits of both.
      forks[left] = ((byte(at + 3) >>> 4) << 24) | three(at);
      forks[right] = ((byte(at + 3) & 15) << 24) | three(at + 4);
    } else {
      forks[left] = (byte(at) << 24) | three(at + 1);
      forks[right] = (byte(at + 4) << 24) | three(at + 5);
    }
  }
  return forks;
}

/** What some databases write for private and unknown addresses. */
const NO_COUNTRIES: readonly string[] = ["XX", "ZZ"];

/** MaxMind and DB-IP write `{country: {iso_code: "DE"}}`, others `{country_code: "DE"}` or `{country: "DE"}`. */
function codeOf(record: unknown): string {
  const country = member(record, "country");
  const code = member(country, "iso_code") ?? member(record, "country_code") ?? country;
  const text = typeof code === "string" ? code.toUpperCase() : "";
  return /^[A-Z]{2}$/.test(text) && !NO_COUNTRIES.includes(text) ? text : "";
}

const member = (value: unknown, key: string): unknown => (value instanceof Map ? value.get(key) : undefined);

/** Types of values, by the number in their first byte. */
const TYPE = { extended: 0, pointer: 1, text: 2, double: 3, map: 7, list: 11, boolean: 14 } as const;
/** Those that are whole numbers, without a sign. */
const NUMBERS: readonly number[] = [5, 6, 9, 10];
/** What pointers of 1 to 4 bytes count from. */
const POINTER_STARTS = [0, 2048, 526_336, 0] as const;
/** What sizes of 1 to 3 bytes of their own count from. */
const LONG_SIZES = [29, 285, 65_821] as const;
const MAX_DEPTH = 32;

class Records {
  readonly #bytes: Buffer;
  #at = 0;

  constructor(bytes: Buffer) {
    this.#bytes = bytes;
  }

  /** Maps, lists, texts and whole numbers; undefined for others. Throws a RangeError beyond the end. */
  value(at: number): unknown {
    this.#at = at;
    return this.#next(0);
  }

  #next(depth: number): unknown {
    if (depth > MAX_DEPTH) throw damaged();
    const control = this.#number(1);
    const short = control >>> 5;
    if (short === TYPE.pointer) return this.#pointed(control, depth);
    const type = short === TYPE.extended ? this.#number(1) + 7 : short;
    const size = this.#size(control & 31);
    if (type === TYPE.boolean) return undefined;
    if (type === TYPE.list) return Array.from({ length: this.#countable(size) }, () => this.#next(depth + 1));
    if (type === TYPE.map) {
      const pair = (): [unknown, unknown] => [this.#next(depth + 1), this.#next(depth + 1)];
      return new Map(Array.from({ length: this.#countable(size) }, pair));
    }
    if (NUMBERS.includes(type) && size <= 6) return this.#number(size);
    const start = this.#at;
    this.#at += size;
    return type === TYPE.text ? this.#bytes.toString("utf8", start, this.#at) : undefined;
  }

  #pointed(control: number, depth: number): unknown {
    const size = (control >>> 3) & 3;
    const top = size === 3 ? 0 : (control & 7) * 2 ** (8 * (size + 1));
    const target = top + this.#number(size + 1) + (POINTER_STARTS[size] ?? 0);
    const behind = this.#at;
    this.#at = target;
    const value = this.#next(depth + 1);
    this.#at = behind;
    return value;
  }

  #size(short: number): number {
    if (short < 29) return short;
    const bytes = short - 28;
    return this.#number(bytes) + (LONG_SIZES[bytes - 1] ?? 0);
  }

  /** So many members fit into what is left: each has a byte at least. */
  #countable(size: number): number {
    if (size > this.#bytes.length - this.#at) throw damaged();
    return size;
  }

  #number(bytes: number): number {
    if (bytes === 0) return 0;
    const value = this.#bytes.readUIntBE(this.#at, bytes);
    this.#at += bytes;
    return value;
  }
}

/** The kernels that read URLs and addresses, and make digests of texts. Part of `KernelExports`. */

import type { Address, VectorAddress } from "./kernel-exports.js";

export interface UrlKernels {
  /** Returns how many rows are left to the host, which are listed at `others`. */
  urlHosts(url: VectorAddress, target: Address, out: VectorAddress, fallback: Address, rows: number): number;
  hashStrings(text: VectorAddress, out: VectorAddress, rows: number): void;
  urlRoutes(url: VectorAddress, target: Address, out: VectorAddress, rows: number): void;
  urlPaths(url: VectorAddress, out: VectorAddress, rows: number): void;
  urlParameters(
    url: VectorAddress,
    name: Address,
    nameLength: number,
    target: Address,
    out: VectorAddress,
    rows: number,
  ): void;
  decodeUrls(text: VectorAddress, target: Address, out: VectorAddress, rows: number): void;
  translateStrings(text: VectorAddress, map: Address, target: Address, out: VectorAddress, rows: number): void;
  decodeCountryTable(table: Address, planes: Address, count: number): void;
  /** Returns how many rows are left to the host, which are listed at `others`. */
  findCountries(address: VectorAddress, table: Address, out: VectorAddress, fallback: Address, rows: number): number;
  /** Returns how many rows have a text in `others`. */
  writeNetworks(
    text: VectorAddress,
    live: Address,
    bits: number,
    target: Address,
    out: VectorAddress,
    fallback: VectorAddress,
    rows: number,
  ): number;
  digestStrings(text: VectorAddress, target: Address, out: VectorAddress, rows: number): void;
}

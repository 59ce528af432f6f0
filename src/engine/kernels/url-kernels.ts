/** Kernels for URLs, IP addresses and string hashes. Part of `KernelExports`. */

import type { Address, VectorAddress } from "./kernel-types.js";

export interface UrlKernels {
  /** Lists the rows that the host must handle in `fallback`, and returns their count. */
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
  /** Lists the rows that the host must handle in `fallback`, and returns their count. */
  findCountries(address: VectorAddress, table: Address, out: VectorAddress, fallback: Address, rows: number): number;
  /** Returns the number of rows that are not NULL in `fallback`. */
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

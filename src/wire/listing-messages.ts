/** Encodes the request for a listing, and the listing, as JSON. */

import { decodeValidJson, encodeJson } from "../base/json-bytes.js";
import { isString, objectWith } from "../base/json-shape.js";
import type { CatalogRequest, Listing } from "../ports/source-catalog.js";
import { isWellFormedListing } from "./listing-shapes.js";

const hasRequestShape = objectWith({
  source: isString,
  glob: isString,
  // The versions in a listing of `sizes` mean something only to the holder.
  detail: (detail) => detail === "versions" || detail === "names",
});

export const listingRequestToBytes = (request: CatalogRequest): Buffer => Buffer.from(encodeJson(request));

/** Returns undefined if the bytes are damaged. */
export const listingRequestFromBytes = (bytes: Uint8Array): CatalogRequest | undefined =>
  decodeValidJson(bytes, (value): value is CatalogRequest => hasRequestShape(value));

/** Leaves out what means something only to the holder. */
export const listingForOthers = ({ duplicates: _, copiedPaths: _copied, files, ...listing }: Listing): Listing => ({
  ...listing,
  files: files.map(({ identity: _identity, ...file }) => file),
});

export const listingToBytes = (listing: Listing): Uint8Array => encodeJson(listingForOthers(listing));

/** Returns undefined if the bytes are damaged. */
export const listingFromBytes = (bytes: Uint8Array): Listing | undefined =>
  decodeValidJson(bytes, (value): value is Listing => isWellFormedListing(value));

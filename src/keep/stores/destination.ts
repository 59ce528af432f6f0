import { isS3Url } from "../../sources/model/object-url.js";
import { type BucketOptions, BucketStore } from "./bucket-store.js";
import { DirectoryStore } from "./directory-store.js";
import type { SegmentStore } from "./segment-store.js";

/** Opens the value of `--keep-in`. Its segments are not encrypted, because a node's key is lost with the node. */
export const openDestination = (location: string, options?: BucketOptions): SegmentStore =>
  isS3Url(location) ? new BucketStore(location, options) : new DirectoryStore(location, { isShared: true });

/** Identifiers as branded strings: a JobId cannot be passed where a NodeId is expected. */

declare const brand: unique symbol;
type Branded<Name extends string> = string & { readonly [brand]: Name };

/** The libp2p peer ID in production, or any unique string in the simulator. */
export type NodeId = Branded<"NodeId">;
/** Derived from the client key by `jobIdOf` in `job/request.ts`. */
export type JobId = Branded<"JobId">;
/** 128 bits of SHA-256 as 32 lowercase hex digits. */
export type Digest = Branded<"Digest">;
/** The content key of a vertex: a {@link Digest} of everything that determines its value. */
export type VertexKey = Branded<"VertexKey">;

export const nodeId = (text: string): NodeId => text as NodeId;
export const jobId = (text: string): JobId => text as JobId;

/**
 * Returns the name in `NAME@ID`, under which the segments of a restricted node are stored, or in `NAME@ID~`, which stands for a second
 * directory of that node. Any other name is returned as it is.
 */
export const nameOfKeeper = (keeper: string): string => keeper.replace(/@12D3KooW\w{44}~?$/, "");

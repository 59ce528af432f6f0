/** The messages of the admission handshake: JSON objects with a `kind` and the fields listed here. */

const FIELDS = {
  /** A member's signed issuer and its pass. */
  member: {
    cluster: "string",
    number: "number",
    issuer: "string",
    staysDigest: "string",
    signature: "string",
    pass: "string",
  },
  /** Sent by a peer that has no pass yet. */
  applicant: {},
  /** Redeems a node token. `name` identifies the node in messages. */
  join: { secret: "string", name: "string" },
  /** Redeems a restricted token. `sources` are those in the token, and `offered` those of the node, both separated by commas. */
  "join-restricted": { secret: "string", name: "string", publicKey: "string", sources: "string", offered: "string" },
  /** Like `join-restricted`, with the projected service account token of a pod. */
  "join-pod": { token: "string", name: "string", publicKey: "string", offered: "string" },
  /** The pod should try again. */
  deferred: { reason: "string" },
  /** Sent by a restricted node whose issuer has been replaced. */
  recertify: { publicKey: "string" },
  /** A restricted node's certificate, and the public key with which it verifies later issuers. */
  enrolled: { certificate: "string", recoveryKey: "string", grpc: "string" },
  /** Asks for the `HOST:PORT` of the node's gRPC listener. */
  "find-gateway": {},
  gateway: { grpc: "string" },
  /** Redeems a user token. `publicKey` is the key to certify, in PEM. */
  "sign-in": { secret: "string", publicKey: "string" },
  /** Asks how to sign in with single sign-on. */
  "find-provider": {},
  /** The cluster's identity provider. See `sso/provider.ts`. */
  provider: {
    issuer: "string",
    scope: "string",
    clientId: "string",
    cliClientId: "string",
    cliClientSecret: "string",
    cliPort: "number",
  },
  /** Exchanges an ID token for a certificate. The access token reads the claims that the ID token lacks. */
  "id-token": { idToken: "string", accessToken: "string", publicKey: "string" },
  welcome: {},
  refused: { reason: "string" },
  /** The content of `cluster.json`. */
  file: { text: "string" },
  /** A user certificate, its issuer, and the `HOST:PORT` of the node's gRPC listener. */
  certificate: { certificate: "string", issuer: "string", grpc: "string" },
} as const satisfies Record<string, Readonly<Record<string, "string" | "number">>>;

/** The fields that a message may omit. */
const OPTIONAL_FIELDS = {
  provider: { clientAuth: "string", usesProxy: "boolean", startStamp: "string" },
  "id-token": { startStamp: "string" },
  enrolled: { hasPredecessor: "boolean" },
} as const;

export const MESSAGE_KINDS: readonly string[] = Object.keys(FIELDS);

type Kind = keyof typeof FIELDS;
type ValueOf<Type> = Type extends "number" ? number : Type extends "boolean" ? boolean : string;
type OptionalOf<Of> = Of extends keyof typeof OPTIONAL_FIELDS ? (typeof OPTIONAL_FIELDS)[Of] : unknown;

export type Message<Of extends Kind = Kind> = {
  [Each in Of]: { readonly kind: Each } & {
    readonly [Name in keyof (typeof FIELDS)[Each]]: ValueOf<(typeof FIELDS)[Each][Name]>;
  } & { readonly [Name in keyof OptionalOf<Each>]?: ValueOf<OptionalOf<Each>[Name]> | undefined };
}[Of];

/** Returns the value if it is a well-formed message of one of the given kinds. */
export function messageOf<Of extends Kind>(value: unknown, kinds: readonly Of[]): Message<Of> | undefined {
  if (typeof value !== "object" || value === null) return undefined;
  const fields = value as Readonly<Record<string, unknown>>;
  const kind = kinds.find((known) => known === fields.kind);
  if (kind === undefined) return undefined;
  const isComplete = Object.entries(FIELDS[kind]).every(([name, type]) => typeof fields[name] === type);
  const optional = Object.entries((OPTIONAL_FIELDS as Partial<Record<Kind, object>>)[kind] ?? {});
  const isTyped = optional.every(([name, type]) => [type, "undefined"].includes(typeof fields[name]));
  return isComplete && isTyped ? (value as Message<Of>) : undefined;
}

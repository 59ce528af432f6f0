/** What is said on a new connection before it is one of the cluster: JSON objects, each kind with these fields. */

const FIELDS = {
  /** A member: its issuer, as the recovery key has signed it, and its pass. */
  member: {
    cluster: "string",
    number: "number",
    issuer: "string",
    staysDigest: "string",
    signature: "string",
    pass: "string",
  },
  /** Has no pass yet. */
  applicant: {},
  /** A machine's token. `name`: what its maker calls the machine in messages. */
  join: { secret: "string", name: "string" },
  /** A person's token, and the public key in PEM that is to be certified. */
  "sign-in": { secret: "string", publicKey: "string" },
  welcome: {},
  refused: { reason: "string" },
  /** The text of `cluster.json`. */
  file: { text: "string" },
  /** A person's, with its issuer, and the `HOST:PORT` of the node's gRPC listener. */
  certificate: { certificate: "string", issuer: "string", grpc: "string" },
} as const satisfies Record<string, Readonly<Record<string, "string" | "number">>>;

type Kind = keyof typeof FIELDS;
type ValueOf<Type> = Type extends "number" ? number : string;

export type Message<Of extends Kind = Kind> = {
  [Each in Of]: { readonly kind: Each } & {
    readonly [Name in keyof (typeof FIELDS)[Each]]: ValueOf<(typeof FIELDS)[Each][Name]>;
  };
}[Of];

/** The message, if it is one of these kinds and whole. */
export function messageOf<Of extends Kind>(value: unknown, kinds: readonly Of[]): Message<Of> | undefined {
  if (typeof value !== "object" || value === null) return undefined;
  const fields = value as Readonly<Record<string, unknown>>;
  const kind = kinds.find((known) => known === fields.kind);
  if (kind === undefined) return undefined;
  const isWhole = Object.entries(FIELDS[kind]).every(([name, type]) => typeof fields[name] === type);
  return isWhole ? (value as Message<Of>) : undefined;
}

/**
 * The user's credentials, one file per cluster. `~/.config/logmr/CLUSTER.pem` contains the gRPC addresses of the nodes
 * and of the host that the user signed in to, followed by the private key, the certificate and the issuer.
 */

import { X509Certificate } from "node:crypto";
import { accessSync, constants, existsSync, mkdirSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { succeeds } from "../../base/or-else.js";
import {
  type Credential,
  issuerNumberOf,
  principalOf,
  type Renewal,
  rightsText,
} from "../../credentials/certificates.js";
import { platform } from "../../runtime/platform.js";
import { replaceFile } from "../../runtime/replace-file.js";
import { configDirectory } from "../config-directory.js";
import { usageError } from "../exit-codes.js";
import { actingPerson } from "./acting.js";

export interface SignedIn extends Credential {
  readonly cluster: string;
  readonly name: string;
  /** gRPC addresses, as `HOST:PORT`. */
  readonly nodes: readonly string[];
  /** The gRPC address on the host that the user signed in to. It may be a load balancer, which outlives every node. */
  readonly loginAddress: string | undefined;
  /** Whether the node responded there, and not at the address that it advertises. */
  readonly isForwarded?: boolean;
  readonly expiresAt: Date;
  readonly renewal: Renewal | undefined;
  /** For example, `read, submit; sources web`. */
  readonly rights: string;
  readonly issuerNumber: number;
  /** Whether a node has presented a newer issuer. The old issuer's key may be on a stolen machine. */
  readonly isSuperseded: boolean;
}

const NODE_LINE = "node ";
const LOGIN_LINE = "login ";
const SUPERSEDED_LINE = "superseded\n";
const FORWARDED_LINE = "forwarded\n";
const PEM = /-----BEGIN ([A-Z ]+)-----[^-]+-----END \1-----\n?/g;

const pathOf = (cluster: string): string => join(configDirectory(), `${cluster}.pem`);

/** Returns the addresses to try, in order. The login address is at least second, because each dead node before it costs a second. */
export const addressesOf = ({ nodes, loginAddress, isForwarded }: SignedIn): readonly string[] => [
  ...new Set(nodes.toSpliced(isForwarded ? 0 : 1, 0, ...(loginAddress === undefined ? [] : [loginAddress]))),
];

/** Replaces the credentials for the cluster, and returns the file's path. */
export function saveSignedIn(
  cluster: string,
  { key, certificate, issuer }: Credential,
  nodes: readonly string[],
  loginAddress?: string,
  isForwarded = false,
): string {
  mkdirSync(configDirectory(), { recursive: true, mode: 0o700 });
  const lines = nodes.map((node) => `${NODE_LINE}${node}\n`).join("");
  const login = loginAddress === undefined ? "" : `${LOGIN_LINE}${loginAddress}\n${isForwarded ? FORWARDED_LINE : ""}`;
  replaceFile(pathOf(cluster), `${lines}${login}${key}${certificate}${issuer}`, 0o600);
  return pathOf(cluster);
}

/**
 * Updates the saved addresses, keeping the order of existing ones. Does nothing if the user has signed in again in the
 * meantime or the file cannot be written.
 */
export function saveNodes({ cluster, certificate }: SignedIn, nodes: readonly string[]): void {
  try {
    const known = existsSync(pathOf(cluster)) ? read(pathOf(cluster)) : undefined;
    if (known === undefined || known.certificate !== certificate || known.isSuperseded) return;
    const next = [...new Set([...known.nodes.filter((node) => nodes.includes(node)), ...nodes])];
    if (next.join() !== known.nodes.join()) saveSignedIn(cluster, known, next, known.loginAddress, known.isForwarded);
  } catch {
    // The saved addresses remain usable.
  }
}

/** Records that the cluster has a newer issuer, so that later commands stop trusting this one. */
export function markSuperseded(signedIn: SignedIn): void {
  // If the file is read-only, the current command still fails and tells the user to sign in again.
  editFile(signedIn, (text) => SUPERSEDED_LINE + text);
}

/** Whether credentials can be replaced. Those of a Kubernetes Secret cannot. */
export const canSave = (): boolean => succeeds(() => accessSync(configDirectory(), constants.W_OK));

/** Replaces a certificate, unless the user has signed in again in the meantime. Returns false if that fails. */
export const saveCertificate = (signedIn: SignedIn, renewed: string): boolean =>
  editFile(signedIn, (text) => text.replace(signedIn.certificate, renewed));

/** Changes the file if it still has this certificate. Returns false if that fails. */
function editFile({ cluster, certificate }: SignedIn, edit: (text: string) => string): boolean {
  return succeeds(() => {
    const text = readFileSync(pathOf(cluster), "utf8");
    if (text.includes(certificate)) replaceFile(pathOf(cluster), edit(text), 0o600);
  });
}

/**
 * Loads the credentials for all clusters, or returns those of the person for whom a console acts. Throws a CommandError for an
 * unusable file.
 */
export function allSignedIn(): readonly SignedIn[] {
  const person = actingPerson();
  if (person !== undefined) return [signedInOf(person)];
  if (!existsSync(configDirectory())) return [];
  return readdirSync(configDirectory())
    .filter((name) => name.endsWith(".pem"))
    .sort()
    .map((name) => read(join(configDirectory(), name)));
}

/** Describes a credential that has no file. Throws unless it has a user certificate. */
export function signedInOf(credential: Credential): SignedIn {
  const parsed = new X509Certificate(credential.certificate);
  const principal = principalOf(parsed);
  if (principal?.kind !== "user") throw new Error("not a user certificate");
  const { cluster, name, renewal } = principal;
  return {
    ...{ ...credential, cluster, name, renewal, rights: rightsText(principal), expiresAt: new Date(parsed.validTo) },
    ...{ nodes: [], loginAddress: undefined, issuerNumber: issuerNumberOf(parsed), isSuperseded: false },
  };
}

function read(path: string): SignedIn {
  const exposure = platform.exposureOf(path);
  if (exposure !== undefined) throw usageError(`${path} ${exposure}`);
  const text = readFileSync(path, "utf8");
  const [key = "", certificate = "", issuer = ""] = text.match(PEM) ?? [];
  const valuesOf = (prefix: string): readonly string[] =>
    text.split("\n").flatMap((line) => (line.startsWith(prefix) ? line.slice(prefix.length) : []));
  const saved = {
    nodes: valuesOf(NODE_LINE),
    loginAddress: valuesOf(LOGIN_LINE)[0],
    isForwarded: text.includes(`\n${FORWARDED_LINE}`),
  };
  try {
    return { ...signedInOf({ key, certificate, issuer }), ...saved, isSuperseded: text.startsWith(SUPERSEDED_LINE) };
  } catch (cause) {
    throw usageError(`${path} is damaged; delete it and sign in again with logmr login`, cause);
  }
}

/**
 * A cluster's X.509 certificates. They use P-256 and are valid from 1970, so a clock that is behind does not reject
 * them. Issuer and node certificates never expire, since a node could sign a new one at any time. User certificates
 * expire, and are revoked by raising the user's revocation count.
 */

import {
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  webcrypto,
  X509Certificate,
} from "node:crypto";
import type { Extension, JsonName } from "@peculiar/x509";
import { type NodeId, nodeId } from "../base/ids.js";
import type { Mask } from "../job/masks.js";
import { isLimited } from "../job/source-rights.js";
import { parseStay, type RestrictedIdentity, stayOf } from "./restricted-identity.js";

export const ROLES = ["metrics", "read", "submit", "admin", "code"] as const;
export type Role = (typeof ROLES)[number];

/** The PEM strings needed for a TLS connection. */
export interface Credential {
  readonly certificate: string;
  readonly key: string;
  readonly issuer: string;
}

/** A cluster's certificate authority, with the issuer's certificate and private key in PEM. */
interface Authority {
  readonly cluster: string;
  readonly issuer: string;
  readonly issuerKey: string;
}

export interface NodePrincipal {
  readonly kind: "node";
  readonly cluster: string;
  readonly id: NodeId;
}

export interface RestrictedPrincipal extends RestrictedIdentity {
  readonly kind: "restricted";
  readonly cluster: string;
}

export interface UserPrincipal {
  readonly kind: "user";
  readonly cluster: string;
  readonly name: string;
  /**
   * The user's revocation count at the time of issue. The certificate is revoked once the cluster's count is higher.
   */
  readonly count: number;
  readonly roles: readonly Role[];
  readonly sources: "all" | readonly string[];
  /** Maximum number of unfinished jobs. If absent, the node's limit applies. */
  readonly maxJobs?: number;
  /** Applies to all logs that the user reads. */
  readonly mask?: Mask;
  /** What happens when the certificate nears its end. If absent, the user needs a new token. */
  readonly renewal?: Renewal;
}

/** A certificate renews itself for `validMs` at a time until `untilMs`, a Unix time, or needs a new single sign-on. */
export type Renewal = { readonly validMs: number; readonly untilMs: number } | "sso";

/** The identity in a certificate. */
export type Principal = NodePrincipal | RestrictedPrincipal | UserPrincipal;

const EPOCH = new Date(0);
/** RFC 5280's value for a certificate that does not expire. */
const NEVER = new Date("9999-12-31T23:59:59Z");

const ECDSA = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" } as const;

/** The DNS name in every node certificate, regardless of the node's address. */
export const serverName = (cluster: string): string => `${cluster}.logmr.internal`;

/** Includes the punctuation of Entra ID's `userPrincipalName`. */
const USER_NAME = /^[A-Za-z0-9][A-Za-z0-9._@+'!#^~-]{0,63}$/;

export const isUserName = (text: string): boolean => USER_NAME.test(text);

export const isRole = (text: string): text is Role => ROLES.some((role) => role === text);

/** Creates a certificate authority that is constrained to the cluster's server name. */
export async function createIssuer(cluster: string, number: number): Promise<Omit<Authority, "cluster">> {
  const { BasicConstraintsExtension, Extension, KeyUsageFlags, KeyUsagesExtension } = await x509();
  const { privateKey, publicKey } = newKeyPair();
  const name = [{ O: [`logmr ${cluster}`] }, { CN: [`issuer ${number}`] }];
  const issuer = await sign({
    issuer: { name, key: privateKey, publicKey },
    subject: { name, publicKey },
    notAfter: NEVER,
    extensions: [
      new BasicConstraintsExtension(true, 0, true),
      new KeyUsagesExtension(KeyUsageFlags.keyCertSign, true),
      new Extension(NAME_CONSTRAINTS, true, nameConstraints(serverName(cluster))),
    ],
  });
  return { issuer, issuerKey: pemOf(privateKey) };
}

/** Issues a node's own certificate, for use as both server and client. */
export async function issueNodeCredential(file: Authority, id: NodeId): Promise<Credential> {
  const { ExtendedKeyUsage, ExtendedKeyUsageExtension, SubjectAlternativeNameExtension } = await x509();
  const { privateKey, publicKey } = newKeyPair();
  const certificate = await sign({
    issuer: issuerOf(file),
    subject: { name: subjectName(file, `node ${id}`), publicKey },
    notAfter: NEVER,
    extensions: [
      new ExtendedKeyUsageExtension([ExtendedKeyUsage.serverAuth, ExtendedKeyUsage.clientAuth]),
      new SubjectAlternativeNameExtension([
        { type: "dns", value: serverName(file.cluster) },
        { type: "url", value: uriOf({ kind: "node", cluster: file.cluster, id }) },
      ]),
    ],
  });
  return { certificate, key: pemOf(privateKey), issuer: file.issuer };
}

/** Issues a client certificate, so that nobody accepts a restricted node as a server. `publicKey` and the result are in PEM. */
export async function issueRestrictedCertificate(
  file: Authority,
  node: RestrictedIdentity,
  publicKey: string,
): Promise<string> {
  const { ExtendedKeyUsage, ExtendedKeyUsageExtension, SubjectAlternativeNameExtension } = await x509();
  const uri = uriOf({ ...node, kind: "restricted", cluster: file.cluster });
  return await sign({
    issuer: issuerOf(file),
    subject: { name: subjectName(file, `restricted ${node.id}`), publicKey: createPublicKey(publicKey) },
    notAfter: NEVER,
    extensions: [
      new ExtendedKeyUsageExtension([ExtendedKeyUsage.clientAuth]),
      new SubjectAlternativeNameExtension([{ type: "url", value: uri }]),
    ],
  });
}

/** Issues a client certificate for a person or program. `publicKey` and the result are in PEM. */
export async function issueUserCertificate(
  file: Authority,
  user: Omit<UserPrincipal, "kind" | "cluster">,
  publicKey: string,
  validMs: number,
): Promise<string> {
  const { ExtendedKeyUsage, ExtendedKeyUsageExtension, SubjectAlternativeNameExtension } = await x509();
  const principal: UserPrincipal = { kind: "user", cluster: file.cluster, ...user };
  const uris = [uriOf(principal), ...(user.renewal === undefined ? [] : [renewalUri(user.renewal)])];
  return await sign({
    issuer: issuerOf(file),
    subject: { name: subjectName(file, `user ${user.name}`), publicKey: createPublicKey(publicKey) },
    notAfter: new Date(Math.min(Date.now() + validMs, NEVER.getTime())),
    extensions: [
      new ExtendedKeyUsageExtension([ExtendedKeyUsage.clientAuth]),
      new SubjectAlternativeNameExtension(uris.map((value) => ({ type: "url" as const, value }))),
    ],
  });
}

/** Reads the identity from a certificate's `logmr://` URI. Does not verify the signature; TLS does that. */
export function principalOf(certificate: X509Certificate): Principal | undefined {
  const [uri, another] = [...(certificate.subjectAltName ?? "").matchAll(/(?:^|, )URI:logmr:\/\/([^\s,"]*)/g)];
  if (uri?.[1] === undefined || another !== undefined) return undefined;
  const [cluster = "", kind, name, count, roles, sources, ...limits] = uri[1].split("/").map(decodeURIComponent);
  if (name === undefined) return undefined;
  if (kind === "node") return { kind, cluster, id: nodeId(name) };
  const restricted = kind === "restricted" && parseStay(name);
  if (restricted) return { kind: "restricted", cluster, ...restricted };
  const [mask, maxJobs] = kind === MASKED_USER ? limits : [undefined, ...limits];
  if ((kind !== "user" && kind !== LIMITED_USER && !mask) || roles === undefined || sources === undefined)
    return undefined;
  return {
    kind: "user",
    cluster,
    name,
    count: Number(count),
    roles: ROLES.filter((role) => roles.split(SEPARATOR).includes(role)),
    sources: sources === ALL ? "all" : sources.split(SEPARATOR).filter((source) => source !== ""),
    ...(maxJobs === undefined ? {} : { maxJobs: Number(maxJobs) }),
    ...(mask && { mask }),
    ...renewalOf(certificate),
  };
}

/** A URI of its own. */
const renewalUri = (renewal: Renewal): string =>
  `logmr-renewal:${renewal === "sso" ? renewal : `${renewal.validMs}/${renewal.untilMs}`}`;

function renewalOf({ subjectAltName = "" }: X509Certificate): Pick<UserPrincipal, "renewal"> {
  const [found, validMs, untilMs] = /, URI:logmr-renewal:(?:sso|(\d+)\/(\d+))$/.exec(subjectAltName) ?? [];
  if (found === undefined) return {};
  return { renewal: validMs === undefined ? "sso" : { validMs: Number(validMs), untilMs: Number(untilMs) } };
}

/** For example, `read, submit; sources web`. */
export const rightsText = ({
  roles,
  sources,
  mask,
}: { readonly roles: readonly string[]; readonly mask?: Mask | undefined } & Pick<UserPrincipal, "sources">): string =>
  `${roles.join(", ")}; ${sources === "all" || roles.includes("admin") ? "all sources" : `sources ${sources.join(", ")}`}${mask ? `; mask ${mask}` : ""}`;

/** Creates the key pair of a user, in PEM. */
export function newUserKey(): { readonly key: string; readonly publicKey: string } {
  const { privateKey, publicKey } = newKeyPair();
  return { key: pemOf(privateKey), publicKey: publicKey.export({ type: "spki", format: "pem" }).toString() };
}

/** The kind of a user who may read only part of a source. A node refuses a kind that it does not know. */
const LIMITED_USER = "limited-user";
/** Likewise for a user with a mask. */
const MASKED_USER = "masked-user";

/** Neither character can occur in a source name, and no glob has the separator. */
const SEPARATOR = "+";
const ALL = "*";

function uriOf(principal: Principal): string {
  const { cluster } = principal;
  const masks = principal.kind === "user" && principal.mask ? [principal.mask] : [];
  const kind =
    masks.length > 0
      ? MASKED_USER
      : principal.kind === "user" && isLimited(principal.sources)
        ? LIMITED_USER
        : principal.kind;
  // Node.js quotes a URI with an apostrophe, which `encodeURIComponent` leaves as it is.
  const of = (parts: readonly string[]): string =>
    ["logmr:/", cluster, kind, ...parts.map(encodeURIComponent)].join("/").replaceAll("'", "%27");
  if (principal.kind === "node") return of([principal.id]);
  if (principal.kind === "restricted") return of([stayOf(principal)]);
  const sources = principal.sources === "all" ? ALL : principal.sources.join(SEPARATOR);
  const maxJobs = principal.maxJobs === undefined ? [] : [String(principal.maxJobs)];
  return of([principal.name, String(principal.count), principal.roles.join(SEPARATOR), sources, ...masks, ...maxJobs]);
}

/** Built as a structure, because characters such as `+` are operators in the string form of a distinguished name. */
const subjectName = ({ cluster }: Authority, unit: string): JsonName => [{ O: [`logmr ${cluster}`] }, { OU: [unit] }];

/** Returns the number of the issuer that a certificate claims to be signed by, or NaN if it names none. */
export const issuerNumberOf = ({ issuer }: X509Certificate): number => Number(/^CN=issuer (\d+)$/m.exec(issuer)?.[1]);

interface Signing {
  readonly issuer: { readonly name: string | JsonName; readonly key: KeyObject; readonly publicKey: KeyObject };
  readonly subject: { readonly name: JsonName; readonly publicKey: KeyObject };
  readonly notAfter: Date;
  readonly extensions: readonly Extension[];
}

async function sign({ issuer, subject, notAfter, extensions }: Signing): Promise<string> {
  const { AuthorityKeyIdentifierExtension, SubjectKeyIdentifierExtension, X509CertificateGenerator } = await x509();
  const publicKey = derOf(subject.publicKey);
  const signingKey = issuer.key.export({ type: "pkcs8", format: "der" });
  const certificate = await X509CertificateGenerator.create({
    issuer: issuer.name,
    subject: subject.name,
    notBefore: EPOCH,
    notAfter,
    publicKey,
    signingKey: await webcrypto.subtle.importKey("pkcs8", signingKey, ECDSA, false, ["sign"]),
    signingAlgorithm: ECDSA,
    extensions: [
      ...extensions,
      await SubjectKeyIdentifierExtension.create(publicKey),
      await AuthorityKeyIdentifierExtension.create(derOf(issuer.publicKey)),
    ],
  });
  return `${certificate.toString("pem")}\n`;
}

function issuerOf({ issuer, issuerKey }: Authority): Signing["issuer"] {
  const { subject, publicKey } = new X509Certificate(issuer);
  return { name: subject.split("\n").join(", "), key: createPrivateKey(issuerKey), publicKey };
}

const newKeyPair = (): { readonly privateKey: KeyObject; readonly publicKey: KeyObject } =>
  generateKeyPairSync("ec", { namedCurve: ECDSA.namedCurve });

const pemOf = (key: KeyObject): string => key.export({ type: "pkcs8", format: "pem" }).toString();
const derOf = (key: KeyObject): Buffer<ArrayBuffer> => key.export({ type: "spki", format: "der" });

const NAME_CONSTRAINTS = "2.5.29.30";

/** Encodes RFC 5280 name constraints that permit only `name`. IP addresses must be excluded separately. */
function nameConstraints(name: string): Buffer<ArrayBuffer> {
  const subtree = (base: Buffer): Buffer => der(0x30, base);
  const permitted = der(0xa0, subtree(der(0x82, Buffer.from(name))));
  const addresses = [Buffer.alloc(8), Buffer.alloc(32)].map((any) => subtree(der(0x87, any)));
  return der(0x30, permitted, der(0xa1, ...addresses));
}

/** Encodes a DER value of less than 128 bytes. */
function der(tag: number, ...parts: readonly Buffer[]): Buffer<ArrayBuffer> {
  const value = Buffer.concat(parts);
  return Buffer.concat([Buffer.from([tag, value.length]), value]);
}

/** Loaded lazily: the library takes 20 ms to load, needs a polyfill, and is used only for signing. */
async function x509(): Promise<typeof import("@peculiar/x509")> {
  await import("reflect-metadata");
  return await import("@peculiar/x509");
}

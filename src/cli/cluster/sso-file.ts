/** Reads the YAML file of `logmr cluster sso apply`. See docs/sign-in.md. */

import type { Node } from "yaml";
import { durationMs } from "../../base/duration.js";
import { splitList } from "../../base/glob-braces.js";
import { messageOf } from "../../base/message-of.js";
import { YamlFile } from "../../base/yaml-file.js";
import { CLIENT_AUTH_METHODS, isSafeUrl } from "../../credentials/provider.js";
import type { SsoGroup, SsoSettings } from "../../generated/logmr/v1/admin.js";
import { parseMask } from "../../job/masks.js";
import { rightsOf } from "../../node/security/grants.js";

const KEYS = [
  ...["issuer", "client_id", "groups", "scopes", "name_claim", "groups_claim", "verify_email", "valid"],
  ...["cli_client_id", "cli_client_secret", "cli_port", "client_auth", "use_proxy"],
];
const GROUP_KEYS = ["roles", "sources", "max_jobs", "mask"];
const BOOLEANS: readonly string[] = ["true", "false"];
const GROUP_PREFIX = "group:";
const DEFAULT_VALID_MS = 8 * 3_600_000;
const MAX_VALID_MS = 30 * 24 * 3_600_000;
const DEFAULT_CLI_PORT = 7404;
const MAX_PORT = 65_535;
const MAX_JOBS = 1000;

/** The values of one mapping. Each method throws a YamlError with the line of a wrong value. */
class Fields {
  readonly #file: YamlFile;
  readonly #mapping: Node;
  readonly #values: ReadonlyMap<string, Node>;

  constructor(file: YamlFile, mapping: Node, keys: readonly string[]) {
    this.#file = file;
    this.#mapping = mapping;
    this.#values = new Map(file.entries(mapping, `a mapping with the keys ${keys.join(", ")}`));
    const unknown = [...this.#values.keys()].find((key) => !keys.includes(key));
    if (unknown === "client_secret")
      throw this.mistake(unknown, "give the client's secret to logmr ui --sso-secret-file");
    if (unknown !== undefined) throw this.mistake(unknown, `unknown key "${unknown}"; use ${keys.join(", ")}`);
  }

  mistake(key: string, problem: string): Error {
    return this.#file.mistake(this.#file.keyOf(this.#mapping, key), problem);
  }

  node(key: string): Node {
    const node = this.#values.get(key);
    if (node === undefined) throw this.mistake(key, `"${key}" is missing`);
    return node;
  }

  text(key: string, fallback?: string): string {
    return fallback !== undefined && !this.#values.has(key) ? fallback : this.#file.text(this.node(key)).trim();
  }

  /** Also takes one string with commas or spaces. */
  list(key: string, fallback?: readonly string[]): string[] {
    if (fallback !== undefined && !this.#values.has(key)) return [...fallback];
    const node = this.node(key);
    const items =
      "items" in node
        ? this.#file.items(node, `"${key}" must be a list`).map((item) => this.#file.text(item))
        : [...splitList(this.text(key).replace(/[\s,]+/g, ","))];
    if (items.length === 0 || items.includes("")) throw this.mistake(key, `"${key}" must not be empty`);
    return items;
  }

  choice(key: string, choices: readonly string[]): string | undefined {
    if (!this.#values.has(key)) return undefined;
    const text = this.text(key).toLowerCase();
    if (choices.includes(text)) return text;
    throw this.mistake(key, `"${key}" must be ${choices.join(" or ")}`);
  }

  /** Returns a message for each key without a value, as a template with an unset variable leaves it. */
  emptyValues(): string[] {
    const empty = [...this.#values].filter(([key, node]) => !("items" in node) && this.text(key) === "");
    return empty.map(([key]) => this.mistake(key, `"${key}" is empty; give it a value, or remove it`).message);
  }

  integer(key: string, max: number): number | undefined {
    const text = this.text(key, "");
    if (text === "") return undefined;
    if (/^[1-9]\d*$/.test(text) && Number(text) <= max) return Number(text);
    throw this.mistake(key, `"${key}" must be an integer from 1 to ${max}`);
  }
}

/** Applies the defaults. Throws a YamlError that names the line. */
export function parseSsoFile(path: string, content: string, warn?: (message: string) => void): SsoSettings {
  const file = new YamlFile(path, content);
  if (file.contents === null) throw file.mistake(0, "the file is empty; it needs issuer, client_id and groups");
  const fields = new Fields(file, file.contents, KEYS);
  const issuer = fields.text("issuer").replace(/\/\.well-known\/openid-configuration$/, "");
  if (!isSafeUrl(issuer)) throw fields.mistake("issuer", '"issuer" must be the https:// URL of the provider');
  const validMs = durationMs(fields.text("valid", `${DEFAULT_VALID_MS}ms`)) ?? 0;
  if (validMs < 1000 || validMs > MAX_VALID_MS) throw fields.mistake("valid", '"valid" must be a time from 1s to 30d');
  const groups = file
    .entries(fields.node("groups"), "a mapping of groups, such as sre: {roles: [read, submit]}")
    .map(([name, node]) => [name, new Fields(file, node, GROUP_KEYS)] as const);
  for (const mapping of [fields, ...groups.map(([, rights]) => rights)])
    for (const message of mapping.emptyValues()) warn?.(message);
  return {
    issuer,
    clientId: fields.text("client_id"),
    scopes: [...new Set(["openid", ...fields.list("scopes", ["email", "profile"])])],
    nameClaim: fields.text("name_claim", "email"),
    groupsClaim: fields.text("groups_claim", "groups"),
    trustsUnverified: fields.choice("verify_email", BOOLEANS) === "false",
    usesProxy: fields.choice("use_proxy", BOOLEANS) === "true" || undefined,
    clientAuth: fields.choice("client_auth", CLIENT_AUTH_METHODS),
    validSeconds: Math.round(validMs / 1000),
    cliClientId: fields.text("cli_client_id", fields.text("client_id")),
    cliClientSecret: fields.text("cli_client_secret", ""),
    cliPort: fields.integer("cli_port", MAX_PORT) ?? DEFAULT_CLI_PORT,
    groups: groups.map(([name, rights]) => groupOf(name, rights)),
  };
}

/** An empty value is an error, because it would show everything. */
function maskOf(fields: Fields): string | undefined {
  const kinds = fields.list("mask", []);
  if (kinds.length === 0) return undefined;
  try {
    return parseMask(kinds.join());
  } catch (error) {
    throw fields.mistake("mask", messageOf(error));
  }
}

function groupOf(name: string, fields: Fields): SsoGroup {
  const [roles, sources] = [fields.list("roles"), fields.list("sources", [])];
  const mask = maskOf(fields);
  const rights = {
    ...(mask === undefined ? { roles } : { roles: [], masked: { roles, mask } }),
    sources,
    maxJobs: fields.integer("max_jobs", MAX_JOBS),
  };
  if (roles.includes("code")) throw fields.mistake("roles", "the role code can be granted only by a token");
  if (roles.includes("admin") && sources.length > 0)
    throw fields.mistake("sources", "the role admin reads all sources; remove it, or remove sources");
  try {
    rightsOf(rights);
  } catch (error) {
    throw fields.mistake("roles", messageOf(error));
  }
  if (name.startsWith(GROUP_PREFIX)) return { group: name.slice(GROUP_PREFIX.length), ...rights };
  return { ...(name.includes("@") ? { address: name.toLowerCase() } : { group: name }), ...rights };
}

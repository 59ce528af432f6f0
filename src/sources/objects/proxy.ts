/** Selects the proxy for a request from `https_proxy`, `http_proxy`, `all_proxy` and `no_proxy`, in either case. */

import { BlockList, isIP } from "node:net";
import { FetchError } from "./fetch-error.js";

/** A proxy would connect to its own machine. */
const LOOPBACK = "localhost,127.0.0.0/8,::1,0.0.0.0";

export const bareHost = (host: string): string => host.replace(/^\[|\]$/g, "");

/** Returns undefined for a direct connection. Throws a {@link FetchError} if the proxy cannot be used. */
export function proxyFor(target: URL, environment: NodeJS.ProcessEnv): URL | undefined {
  const names = [`${target.protocol.slice(0, -1)}_proxy`, "all_proxy"].flatMap((name) => [name, name.toUpperCase()]);
  const name = names.find((variable) => environment[variable]);
  if (name === undefined) return undefined;
  const exceptions = `${LOOPBACK},${environment.no_proxy || environment.NO_PROXY || ""}`.toLowerCase().split(/[\s,]+/);
  if (exceptions.some((entry) => covers(entry, target))) return undefined;
  const text = (environment[name] ?? "").replace(/^(?!\w+:\/\/)/, "http://");
  if (/^https?:/i.test(text) && URL.canParse(text)) return new URL(text);
  // The value may contain a password.
  throw new FetchError(
    "refused",
    `${name} is not a URL such as http://proxy:3128. Fix it, or add the host to no_proxy`,
  );
}

/** An entry is `*`, a domain with its subdomains, an address or a network. A domain or an address may have a port. */
function covers(entry: string, { hostname, port, protocol }: URL): boolean {
  const [, pattern = entry, onlyPort] = /^(\[.*\]|[^:]*):(\d+)$/.exec(entry) ?? [];
  if (onlyPort !== undefined && onlyPort !== (port || (protocol === "https:" ? "443" : "80"))) return false;
  if (pattern === "*") return true;
  const host = bareHost(hostname).replace(/\.$/, "");
  const version = isIP(host);
  if (version === 0) return `.${host}`.endsWith(`.${pattern.replace(/^\*?\.|\.$/g, "")}`);
  const [family, maxBits] = version === 4 ? (["ipv4", 32] as const) : (["ipv6", 128] as const);
  const [, address = "", bits = maxBits] = /^([^/]+)(?:\/(\d+))?$/.exec(bareHost(pattern)) ?? [];
  if (isIP(address) !== version || Number(bits) > maxBits) return false;
  const network = new BlockList();
  network.addSubnet(address, Number(bits), family);
  return network.check(host, family);
}

/**
 * The credentials of the standard AWS chain: the environment, profiles, SSO, web identity, and container or instance roles.
 * A lookup may run a program or call STS, so the threads of a process share its result.
 */

import { BroadcastChannel, getEnvironmentData, isMainThread, setEnvironmentData } from "node:worker_threads";
import { messageOf } from "../../base/message-of.js";

export interface Keys {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
}

/** Without keys, requests are not signed, which is enough for a public bucket. `problem` says why there are none. */
export type Credentials = { readonly keys: Keys } | { readonly keys?: undefined; readonly problem: string };

/** Times are in milliseconds since the epoch. */
interface Lookup {
  readonly credentials: Credentials;
  readonly foundMs: number;
  readonly usedUntilMs: number;
}

/** Requests that are refused together share one refresh. */
const MIN_REFRESH_INTERVAL_MS = 1000;
/** Temporary keys are renewed this long before they expire, but not more often than the second interval. */
const RENEWAL_MS = 5 * 60_000;
const MIN_USE_MS = 60_000;
/** How long a thread waits for the others before it does its own lookup. They may be blocked, or have no result. */
const REPLY_TIMEOUT_MS = 500;
const SHARED_NAME = "logmr:aws-credentials";

/** Inherited from the thread that started this one. */
let known = getEnvironmentData(SHARED_NAME) as Lookup | undefined;
let pending: Promise<Credentials> | undefined;
let refreshedMs = Number.NEGATIVE_INFINITY;
let channel: BroadcastChannel | undefined;
let onShared: (() => void) | undefined;

const current = (): Credentials | undefined =>
  known && Date.now() < known.usedUntilMs ? known.credentials : undefined;

/** `refused` are the credentials that the server has just refused, so that they must be looked up again. */
export async function awsCredentials(refused?: Credentials): Promise<Credentials> {
  const { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey } = process.env;
  const { AWS_SESSION_TOKEN: sessionToken } = process.env;
  // As in the AWS CLI, keys in the environment come first. They also save loading the SDK.
  if (accessKeyId && secretAccessKey) {
    return { keys: { accessKeyId, secretAccessKey, ...(sessionToken && { sessionToken }) } };
  }
  channel ??= openChannel();
  if (pending !== undefined) return await pending;
  const usable = current();
  if (usable !== undefined && (usable !== refused || Date.now() < refreshedMs + MIN_REFRESH_INTERVAL_MS)) return usable;
  if (refused !== undefined) refreshedMs = Date.now();
  pending = obtain(channel, refused === undefined && !isMainThread).finally(() => {
    pending = undefined;
  });
  return await pending;
}

/** A message is a lookup, or null to request one. */
function openChannel(): BroadcastChannel {
  const opened = new BroadcastChannel(SHARED_NAME);
  opened.onmessage = (event) => {
    const { data } = event as { readonly data: Lookup | null };
    if (data === null && current() !== undefined) opened.postMessage(known);
    if (data === null || data.foundMs <= (known?.foundMs ?? 0)) return;
    remember(data);
    onShared?.();
  };
  opened.unref();
  return opened;
}

function remember(lookup: Lookup): void {
  known = lookup;
  setEnvironmentData(SHARED_NAME, lookup);
}

async function obtain(others: BroadcastChannel, asksOthers: boolean): Promise<Credentials> {
  if (asksOthers) {
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve) => {
      onShared = resolve;
      timer = setTimeout(resolve, REPLY_TIMEOUT_MS);
      others.postMessage(null);
    });
    clearTimeout(timer);
    const shared = current();
    if (shared !== undefined) return shared;
  }
  const lookup = await lookUp();
  remember(lookup);
  others.postMessage(lookup);
  return lookup.credentials;
}

async function lookUp(): Promise<Lookup> {
  try {
    const { defaultProvider } = await import("@aws-sdk/credential-provider-node");
    // A new provider reads the files again, in which another program may have renewed the keys.
    const { accessKeyId, secretAccessKey, sessionToken, expiration } = await defaultProvider({ ignoreCache: true })();
    const keys = { accessKeyId, secretAccessKey, ...(sessionToken && { sessionToken }) };
    const renewalMs = (expiration?.getTime() ?? Number.POSITIVE_INFINITY) - RENEWAL_MS;
    return { credentials: { keys }, foundMs: Date.now(), usedUntilMs: Math.max(renewalMs, Date.now() + MIN_USE_MS) };
  } catch (error) {
    // A search that finds nothing waits for the instance metadata service, so it is repeated only after a refusal.
    const problem = messageOf(error).replace(/\.?(?:\n.*)?$/s, "");
    return { credentials: { problem }, foundMs: Date.now(), usedUntilMs: Number.POSITIVE_INFINITY };
  }
}

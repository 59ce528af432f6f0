/**
 * Wraps the official NATS client. It is a bundle of its own, which a node loads only if it uses NATS.
 *
 * The client stays at version 3.3, because 3.4 depends on a package that requires Node 22.
 */

import { setTimeout as delay } from "node:timers/promises";
import { AckPolicy, JetStreamApiCodes, JetStreamApiError, jetstreamManager, RetentionPolicy } from "@nats-io/jetstream";
import {
  connect,
  createInbox,
  credsAuthenticator,
  headers,
  type Msg,
  type NatsConnection,
  type NodeConnectionOptions,
  nanos,
  PermissionViolationError,
} from "@nats-io/transport-node";
import type { Broker, BrokerOptions } from "./broker.js";

/** `url` is `nats://` or `tls://`, optionally with `user:password@` or `token@`. */
function connectTo(url: string, options: NodeConnectionOptions): Promise<NatsConnection> {
  const { protocol, host, username, password } = new URL(url);
  const [user, pass] = [decodeURIComponent(username), decodeURIComponent(password)];
  const credentials = user === "" ? {} : pass === "" ? { token: user } : { user, pass };
  return connect({ servers: host, name: "logmr", ...credentials, ...(protocol === "tls:" && { tls: {} }), ...options });
}

/** How long to wait for the list of streams, and for an acknowledgment if the server does not reveal that list. */
const LOOKUP_MS = 2_000;
const NO_RESPONDERS = 503;

/**
 * Resolves when a stream has stored the message or, if no stream covers the subject, when the subject has a subscriber.
 * A stream drops duplicates with the same `id`. A user who may not subscribe to an inbox gets neither confirmation, so
 * for that user it is enough that the server accepts the message.
 */
export async function publishOnce(
  { url, subject }: { readonly url: string; readonly subject: string },
  id: string,
  body: string,
  timeoutMs: number,
): Promise<void> {
  const connection = await connectTo(url, { reconnect: false, timeout: timeoutMs });
  const timer = setTimeout(() => void connection.close(), timeoutMs);
  let refusal: Error | undefined;
  const watching = (async () => {
    // The server reports a missing permission without closing the connection.
    for await (const status of connection.status()) {
      const error = status.type === "error" ? status.error : undefined;
      if (error && !(error instanceof PermissionViolationError && error.subject !== subject)) refusal = error;
    }
  })();
  try {
    const hasStream = await isStreamSubject(connection, subject);
    const reply = createInbox();
    const verdict = new Promise<Error | "stored">((resolve) => {
      connection.subscribe(reply, {
        callback: (error, message) => {
          const found = error === null ? verdictOf(message, subject) : undefined;
          if (found !== undefined) resolve(found);
        },
      });
    });
    const header = headers();
    header.set("Nats-Msg-Id", id);
    connection.publish(subject, body, { headers: header, reply });
    // The server reports a subject without subscribers before it answers the flush.
    await connection.flush();
    const waitMs = refusal !== undefined || hasStream === false ? 0 : hasStream ? timeoutMs : LOOKUP_MS;
    const outcome = await Promise.race([verdict, connection.closed(), delay(waitMs, undefined, { ref: false })]);
    if (outcome instanceof Error) refusal ??= outcome;
    else if (hasStream && outcome !== "stored") refusal ??= new Error("JetStream did not acknowledge the message");
  } finally {
    clearTimeout(timer);
    await connection.close();
    await watching;
  }
  if (refusal !== undefined) throw refusal;
}

/** Whether a stream that sends acknowledgments covers a subject. Undefined if the user may not list the streams. */
async function isStreamSubject(connection: NatsConnection, subject: string): Promise<boolean | undefined> {
  try {
    const { streams } = await jetstreamManager(connection, { checkAPI: false, timeout: LOOKUP_MS });
    return (await streams.list(subject).next()).some(({ config }) => config.no_ack !== true);
  } catch {
    return connection.info?.jetstream === true ? undefined : false;
  }
}

/** Interprets a reply to a published message. Returns undefined for the reply of an ordinary subscriber. */
function verdictOf(reply: Msg, subject: string): Error | "stored" | undefined {
  if (reply.headers?.code === NO_RESPONDERS)
    return new Error(`no subscriber or stream receives the subject ${subject}`);
  try {
    const { stream, error } = reply.json<{ stream?: unknown; error?: { description?: string } }>();
    if (typeof stream !== "string") return undefined;
    return error === undefined ? "stored" : new Error(`the stream ${stream} refused the message: ${error.description}`);
  } catch {
    return undefined;
  }
}

/** A message whose node stops reporting progress for this long is delivered to another node. */
const ACK_WAIT_MS = 10_000;
const PULL_MS = 10_000;
const FLUSH_MS = 1_000;
const RESULT_RETENTION_MS = 7 * 86_400_000;
/** A result that is published again within this time, because its node died before the acknowledgment, is dropped. */
const RESULT_DUPLICATE_WINDOW_MS = 3_600_000;
/** The shortest that the server allows. It drops a repeated ID even with another request, which must get `key-conflict`. */
const JOB_DUPLICATE_WINDOW_MS = 100;
/** The part of the server's maximum payload that is left for headers. */
const HEADER_BYTES = 1024;

/** `credentials` is the content of a `.creds` file, `user:password`, or a token. */
function authenticationOf(credentials: string | undefined): NodeConnectionOptions {
  if (credentials === undefined) return {};
  if (credentials.includes("-----BEGIN")) return { authenticator: credsAuthenticator(Buffer.from(`${credentials}\n`)) };
  const [, user, pass] = /^([^:]*):(.*)$/.exec(credentials) ?? [];
  return user === undefined || pass === undefined ? { token: credentials } : { user, pass };
}

/** Connects to JetStream, and creates the streams and the consumer that do not exist. Existing ones are left unchanged. */
export async function openBroker({ url, name, credentials }: BrokerOptions): Promise<Broker> {
  const connection = await connectTo(url, { maxReconnectAttempts: -1, ...authenticationOf(credentials) });
  try {
    const manager = await jetstreamManager(connection);
    const [jobs, results] = [`${name}-jobs`, `${name}-results`];
    const unlessFound = (lookup: Promise<unknown>, create: () => Promise<unknown>): Promise<unknown> =>
      lookup.catch((error: unknown) => {
        const missing: readonly number[] = [JetStreamApiCodes.StreamNotFound, JetStreamApiCodes.ConsumerNotFound];
        return error instanceof JetStreamApiError && missing.includes(error.code) ? create() : Promise.reject(error);
      });
    const { streams, consumers } = manager;
    await unlessFound(streams.info(results), () =>
      streams.add({
        name: results,
        subjects: [`${name}.results.>`],
        max_age: nanos(RESULT_RETENTION_MS),
        duplicate_window: nanos(RESULT_DUPLICATE_WINDOW_MS),
      }),
    );
    await unlessFound(streams.info(jobs), () =>
      streams.add({
        name: jobs,
        subjects: [`${name}.jobs`],
        retention: RetentionPolicy.Workqueue,
        duplicate_window: nanos(JOB_DUPLICATE_WINDOW_MS),
      }),
    );
    await unlessFound(consumers.info(jobs, name), () =>
      consumers.add(jobs, { durable_name: name, ack_policy: AckPolicy.Explicit, ack_wait: nanos(ACK_WAIT_MS) }),
    );
    const stream = manager.jetstream();
    const consumer = await stream.consumers.get(jobs, name);
    return {
      maxResultBytes: (connection.info?.max_payload ?? 2 ** 20) - HEADER_BYTES,
      async next() {
        const message = await consumer.next({ expires: PULL_MS });
        // An idle pull does not always notice that the server has lost the consumer.
        if (message === null) return void (await consumer.info());
        const serial = `${message.seq}-${message.time.getTime()}`;
        const id = message.headers?.get("Nats-Msg-Id") || undefined;
        return {
          id,
          serial,
          body: message.string(),
          publishedMs: message.time.getTime(),
          deliveries: message.info.deliveryCount,
          extend: () => connection.isClosed() || message.working(),
          release: (delayMs) => connection.isClosed() || message.nak(delayMs),
          async finish(token, result) {
            await stream.publish(`${name}.results.${token}`, result, { msgID: serial });
            await message.ackAck();
          },
        };
      },
      async close() {
        // Sends the pending releases, unless the server is unreachable.
        await Promise.race([connection.flush().catch(() => undefined), delay(FLUSH_MS)]);
        await connection.close();
      },
    };
  } catch (error) {
    await connection.close();
    throw error;
  }
}

/** Wraps the official NATS client. It is a bundle of its own, which a node loads only if it uses NATS. */

import { connect, headers, type NatsConnection, type NodeConnectionOptions } from "@nats-io/transport-node";

/** `url` is `nats://` or `tls://`, optionally with `user:password@` or `token@`. */
function connectTo(url: string, options: NodeConnectionOptions): Promise<NatsConnection> {
  const { protocol, host, username, password } = new URL(url);
  const [user, pass] = [decodeURIComponent(username), decodeURIComponent(password)];
  const credentials = user === "" ? {} : pass === "" ? { token: user } : { user, pass };
  return connect({ servers: host, name: "logmr", ...credentials, ...(protocol === "tls:" && { tls: {} }), ...options });
}

/** Resolves when the server has accepted the message. A stream on the subject drops duplicates with the same `id`. */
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
    for await (const status of connection.status()) if (status.type === "error") refusal = status.error;
  })();
  try {
    const header = headers();
    header.set("Nats-Msg-Id", id);
    connection.publish(subject, body, { headers: header });
    await connection.flush();
  } finally {
    clearTimeout(timer);
    await connection.close();
    await watching;
  }
  if (refusal !== undefined) throw refusal;
}

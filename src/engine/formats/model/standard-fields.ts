import type { ValueType } from "../../plan.js";

/** The standard field names, with their types and descriptions. */
export const STANDARD_FIELDS: Readonly<Record<string, readonly [ValueType, string]>> = {
  time: ["timestamp", "the time of the event"],
  remote_addr: ["string", "the client's address or host name"],
  client_addr: ["string", "the first address in X-Forwarded-For, or else in remote_addr"],
  remote_user: ["string", "the authenticated user"],
  method: ["string", "the request method, such as GET"],
  url: ["string", "the request target, including the query string"],
  path: ["string", "the request target without the query string"],
  query: ["string", "the query string, after the first ?"],
  protocol: ["string", "the protocol, such as HTTP/1.1"],
  status: ["i64", "the response status code"],
  bytes: ["i64", "bytes sent to the client"],
  received_bytes: ["i64", "bytes received from the client"],
  target_status_code: ["i64", "the status code from the upstream server"],
  object_size: ["i64", "the total size of the object in bytes"],
  referer: ["string", "the Referer header"],
  user_agent: ["string", "the User-Agent header"],
  host: ["string", "the requested host, or the host that wrote the line"],
  request_time: ["f64", "the request duration in seconds"],
  upstream_time: ["f64", "the upstream response time in seconds"],
  cache_status: ["string", "the cache result, such as a hit or a miss"],
  tls_protocol: ["string", "the TLS version, such as TLSv1.3"],
  mime_type: ["string", "the content type of the response"],
  app: ["string", "the program"],
  pid: ["string", "its process"],
  severity: ["string", "the syslog severity, such as err"],
  level: ["string", "the log level, such as ERROR"],
  thread: ["string", "the thread that wrote the line"],
  logger: ["string", "the logger or component that wrote the line"],
  uptime: ["f64", "seconds since boot"],
  facility: ["string", "the syslog facility, such as daemon"],
  message: ["string", "the text"],
  stream: ["string", "stdout or stderr of the container"],
  container_time: ["timestamp", "when the container wrote the line"],
  service: ["string", "the Docker Compose service, with its container number"],
  pod: ["string", "the Kubernetes pod"],
  container: ["string", "the container within its pod"],
};

/** Whether only the values show if a column of a text format has numbers. The other standard fields have known types. */
export const mayBeNumeric = (name: string): boolean =>
  name === "pid" || name === "thread" || !(name.startsWith("_") || Object.hasOwn(STANDARD_FIELDS, name));

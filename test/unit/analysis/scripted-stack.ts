/** Writes the logs of a proxy, two instances of an application, a database and a cache, in the wording of several programs. */

import { type Line, type Logs, logsOf, timeOf } from "./scripted-logs.js";

export const FAULT_AT = 90;
const SECONDS = 135;
const REQUESTS_PER_SECOND = 5;

const clock = (at: number): string => timeOf(at).slice(11, 19);
const combined = (at: number, status: number): string =>
  `192.0.2.${Math.floor(at * 5) % 97} - - [02/Mar/2026:${clock(at)} +0000] "GET /items/${Math.floor(at * 5)} HTTP/1.1" ${status} 145 "-" "curl/8.5.0"`;

interface Proxy {
  /** The seconds for which it skips an instance that has failed. */
  readonly retrySeconds: number;
  request(at: number, status: number, instance: number): Line;
  refused(at: number, instance: number): readonly Line[];
  recovered?(at: number, instance: number): Line;
}

const haproxy = (at: number, text: string): Line => [
  "haproxy/haproxy.log",
  `Mar  2 ${clock(at)} lb haproxy[8]: ${text}`,
];
const caddy = (file: string, at: number, fields: object): Line => [
  `caddy/${file}.log`,
  JSON.stringify({ level: "info", ts: Date.parse(timeOf(at)) / 1000, ...fields }),
];

export const PROXIES = {
  nginx: {
    retrySeconds: 11,
    request: (at, status) => ["nginx/access.log", combined(at, status)],
    refused: (at, instance) => [
      [
        "nginx/error.log",
        `2026/03/02 ${clock(at)} [error] 9#9: *7 connect() failed (111: Connection refused) while connecting to upstream, client: 192.0.2.7, server: shop, request: "GET / HTTP/1.1", upstream: "http://127.0.0.1:800${instance}/", host: "shop"`,
      ],
    ],
  },
  apache: {
    retrySeconds: 60,
    request: (at, status) => ["apache2/access.log", combined(at, status)],
    refused: (at, instance) =>
      [
        `(111)Connection refused: AH00957: HTTP: attempt to connect to 127.0.0.1:800${instance} (127.0.0.1) failed`,
        "AH00959: ap_proxy_connect_backend disabling worker for (127.0.0.1) for 60s",
        "[client 192.0.2.7:50022] AH01114: HTTP: failed to make connection to backend: 127.0.0.1",
      ].map((text) => [
        "apache2/error.log",
        `[Mon Mar 02 ${clock(at)}.239182 2026] [proxy:error] [pid 7:tid 9] ${text}`,
      ]),
  },
  haproxy: {
    retrySeconds: Number.POSITIVE_INFINITY,
    request: (at, status, instance) =>
      haproxy(
        at,
        `192.0.2.7:33317 [02/Mar/2026:${timeOf(at).slice(11, 23)}] www web/app${instance} 0/0/0/9/9 ${status} 145 - - ---- 1/1/1/1/0 0/0 "GET /items HTTP/1.1"`,
      ),
    refused: (at, instance) => [
      haproxy(at, `Server web/app${instance} is DOWN, reason: Layer4 connection problem, info: "Connection refused"`),
    ],
    recovered: (at, instance) => haproxy(at, `Server web/app${instance} is UP, reason: Layer7 check passed, code: 200`),
  },
  caddy: {
    retrySeconds: 2,
    request: (at, status) =>
      caddy("access", at, {
        ...{ level: status < 500 ? "info" : "error", logger: "http.log.access", msg: "handled request" },
        request: { remote_ip: "192.0.2.7", proto: "HTTP/1.1", method: "GET", host: "shop:8443", uri: "/items" },
        ...{ duration: 0.004, size: 145, status },
      }),
    refused: (at, instance) => [
      caddy("caddy", at, {
        ...{ logger: "http.handlers.reverse_proxy.health_checker.active", msg: "HTTP request failed" },
        ...{
          host: `127.0.0.1:800${instance}`,
          error: `dial tcp 127.0.0.1:800${instance}: connect: connection refused`,
        },
      }),
    ],
  },
  lighttpd: {
    retrySeconds: 2,
    request: (at, status) => ["lighttpd/access.log", combined(at, status)],
    refused: (at, instance) => [
      [
        "lighttpd/error.log",
        `2026-03-02 ${clock(at)}: (gw_backend.c.325) establishing connection failed: socket: tcp:127.0.0.1:800${instance}: Connection refused`,
      ],
    ],
  },
} satisfies Record<string, Proxy>;

type Problem = "noise" | "bug" | "refused" | "denied" | "cache";

interface Application {
  line(at: number, level: string, message: string): string;
  failure(at: number, error: string): string;
  started(port: number): string;
  readonly errors: Readonly<Record<Problem, string>>;
}

const spring = (at: number, level: string, message: string): string =>
  `${timeOf(at)} ${level.toUpperCase().padStart(5)} 7 --- [nio-8080-exec-1] c.shop.Shop : ${message}`;
const monolog = (at: number, level: string, message: string): string =>
  `[${timeOf(at).replace("Z", "000+00:00")}] app.${level.toUpperCase()}: ${message}`;
const slog = (at: number, level: string, msg: string, fields: object = {}): string =>
  JSON.stringify({ time: timeOf(at), level: level.toUpperCase(), msg, ...fields });

export const APPLICATIONS = {
  java: {
    line: spring,
    failure: (at, error) =>
      `${spring(at, "error", "Servlet.service() for servlet [dispatcherServlet] threw exception")}\n\n${error}\n\tat com.shop.Items.show(Items.java:9)\n\tat java.base/java.lang.Thread.run(Thread.java:840)`,
    started: (port) => `Tomcat started on port ${port} (http) with context path ''`,
    errors: {
      noise: "java.lang.ArithmeticException: / by zero",
      bug: 'java.lang.NullPointerException: Cannot invoke "String.length()" because "currency" is null',
      refused: "com.mysql.cj.jdbc.exceptions.CommunicationsException: Communications link failure",
      denied: "java.sql.SQLException: Access denied for user 'shop'@'localhost' (using password: YES)",
      cache: "io.lettuce.core.RedisConnectionException: Unable to connect to localhost/<unresolved>:6379",
    },
  },
  php: {
    line: (at, level, message) => `${monolog(at, level, message)} [] []`,
    failure: (at, error) => `${monolog(at, "error", `Uncaught ${error} in /srv/shop/items.php:9`)} [] []`,
    started: () => "ready to handle connections",
    errors: {
      noise: "DivisionByZeroError: Division by zero",
      bug: "TypeError: price(): Argument #2 must be of type string, null given",
      refused: "PDOException: SQLSTATE[HY000] [2002] Connection refused",
      denied: "PDOException: SQLSTATE[HY000] [1045] Access denied for user 'shop'@'localhost' (using password: YES)",
      cache: "RedisException: Connection refused",
    },
  },
  go: {
    line: slog,
    failure: (at, err) => slog(at, "error", "request failed", { err }),
    started: (port) => `listening on :${port}`,
    errors: {
      noise: "invalid quantity",
      bug: "unknown currency",
      refused: "dial tcp 127.0.0.1:3306: connect: connection refused",
      denied: "Error 1045 (28000): Access denied for user 'shop'@'localhost' (using password: YES)",
      cache: "dial tcp 127.0.0.1:6379: connect: connection refused",
    },
  },
} satisfies Record<string, Application>;

export interface Fault {
  /** The seconds in which an instance is down. */
  isDown?(at: number, instance: number): boolean;
  /** Whether an instance logs its shutdown. */
  readonly isGraceful?: boolean;
  /** What fails in a third of the requests after the fault. */
  problem?(instance: number): Problem | undefined;
  /** The level and the message that the database logs at the fault, or with each failure. */
  readonly database?: readonly [when: "once" | "each", text: string];
}

export function stackOf(proxy: Proxy, application: Application, fault: Fault): Logs {
  const mysql = (at: number, text: string): Line => ["mysql/error.log", `2026-03-02 ${clock(at)} 7 ${text}`];
  const own = (instance: number, text: string): Line => [`shop/app-${instance}.log`, text];
  const isDown = (at: number, instance: number): boolean => at < 0 || fault.isDown?.(at, instance) === true;
  const triedAt = new Map<number, number>();
  function stateLines(at: number, instance: number): readonly (Line | false)[] {
    const [was, is] = [isDown(at - 1, instance), isDown(at, instance)];
    const isTried = is && (!was || at - (triedAt.get(instance) ?? 0) >= proxy.retrySeconds);
    if (isTried) triedAt.set(instance, at);
    return [
      is && !was && fault.isGraceful === true && own(instance, application.line(at, "info", "shutting down")),
      was && !is && own(instance, application.line(at, "info", application.started(8000 + instance))),
      was && !is && at > 0 && (proxy.recovered?.(at, instance) ?? false),
      ...(isTried ? proxy.refused(at + 0.5, instance) : []),
    ];
  }
  function requestLines(number: number): readonly (Line | false)[] {
    const at = number / REQUESTS_PER_SECOND;
    const instance = [1 + (number % 2), 2 - (number % 2)].find((one) => !isDown(Math.floor(at), one));
    if (instance === undefined) return [proxy.request(at, 502, 1)];
    const planted = at >= FAULT_AT && number % 3 === 0 ? fault.problem?.(instance) : undefined;
    const problem = planted ?? (number % 83 === 40 ? "noise" : undefined);
    return [
      proxy.request(at, problem ? 500 : 200, instance),
      problem !== undefined && own(instance, application.failure(at, application.errors[problem])),
      number % 3 === 1 && own(instance, application.line(at, "info", `order ${number} placed`)),
      planted !== undefined && fault.database?.[0] === "each" && mysql(at, fault.database[1]),
    ];
  }
  return logsOf(SECONDS, (at) => [
    at === 0 && mysql(at, "[Note] /usr/sbin/mysqld: ready for connections."),
    at === 0 && ["redis/redis.log", `7:M 02 Mar 2026 ${clock(at)}.123 * Ready to accept connections`],
    at === FAULT_AT && fault.database?.[0] === "once" && mysql(at, fault.database[1]),
    ...[1, 2].flatMap((instance) => stateLines(at, instance)),
    ...Array.from({ length: REQUESTS_PER_SECOND }, (_, part) => requestLines(REQUESTS_PER_SECOND * at + part)).flat(),
  ]);
}

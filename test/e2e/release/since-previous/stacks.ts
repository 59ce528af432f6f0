/** Generates the logs of small sites with an incident, since the fixtures are too short to have one. */

const START_MS = Date.parse("2026-03-02T10:00:00Z");
const SECONDS = 3600;
const ONSET = 3240;

const timeOf = (second: number): string => new Date(START_MS + second * 1000).toISOString();
const logOf = (linesAt: (second: number) => string): string =>
  Array.from({ length: SECONDS }, (_, second) => linesAt(second)).join("");

function request(second: number, { peer = `192.0.2.${second % 97}`, protocol = "HTTP/1.1", status = 200, tail = "" }) {
  const [time, url] = [`02/Mar/2026:${timeOf(second).slice(11, 19)} +0000`, `/products/${(second * 7) % 401}`];
  return `${peer} - - [${time}] "GET ${url} ${protocol}" ${status} 145 "-" "curl/8.5.0"${tail}\n`;
}

const trace = (message: string): string =>
  `Error: ${message}\n    at request (/app/src/http.js:41:11)\n    at async charge (/app/src/billing.js:12:3)\n`;

/** Each returns the text of its files, by path. */
export const STACKS: Readonly<Record<string, () => Record<string, string>>> = {
  /** Only the backend logs response times, and they rise. */
  "slow-backend": () => ({
    "nginx/access.log": logOf((second) => request(second, {})),
    "app/access.log": logOf((second) =>
      request(second, { peer: "127.0.0.1", protocol: "HTTP/1.0", tail: ` rt=${second < ONSET ? "0.021" : "4.500"}` }),
    ),
  }),
  /** One function throws a routine error, and later a new one. */
  "new-message": () => ({
    "app.log": logOf((second) => {
      const isNew = second >= ONSET && second % 2 === 0;
      const error = isNew ? "certificate has expired" : second % 20 === 5 ? "card was declined" : undefined;
      const failure = error && `${timeOf(second)} ERROR Payment request failed: ${error}\n${trace(error)}`;
      return `${timeOf(second)} INFO Order ${second} placed\n${failure ?? ""}`;
    }),
  }),
  /** A service that logs JSON loses its database, and writes the password into its errors. */
  "lost-database": () => ({
    "nginx/access.log": logOf((second) => request(second, { status: second >= ONSET && second % 3 > 0 ? 502 : 200 })),
    "api/api.log": logOf((second) => {
      const fields =
        second >= ONSET && second % 3 > 0
          ? { level: "error", msg: "connect ECONNREFUSED 10.0.0.5:5432", dsn: "postgres://api:tr0ub4dor3@db/shop" }
          : { level: "info", msg: "order saved", took_ms: 12 + (second % 9) };
      return `${JSON.stringify({ time: timeOf(second), ...fields })}\n`;
    }),
  }),
};

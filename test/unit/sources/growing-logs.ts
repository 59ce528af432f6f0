/** Random lines for logs that grow, mostly of one kind, with the oddities that format detection reacts to. */

import type { SeededRandom } from "../../../src/base/seeded-random.js";

const timeOf = (n: number): string => new Date(Date.UTC(2026, 2, 2, 10) + n * 100).toISOString();

export const LINES = {
  pod: (n: number) => `${timeOf(n)} stdout F ${JSON.stringify({ level: "info", msg: `done ${n}`, took: n % 700 })}`,
  json: (n: number) => JSON.stringify({ time: timeOf(n), level: n % 9 ? "info" : "error", msg: `done ${n}` }),
  text: (n: number) => `${timeOf(n)} ${n % 9 ? "INFO" : "ERROR"} [worker-${n % 8}] com.example.Service - finished ${n}`,
  access: (n: number) =>
    `10.1.0.${n % 250} - - [02/Mar/2026:10:00:00 +0000] "GET /a?id=${n} HTTP/1.1" 200 ${n} "-" "curl/8"`,
} as const;

const ODD_LINES: readonly ((n: number) => string)[] = [
  ...Object.values(LINES),
  (n) => `\tat com.example.Service.run(Service.java:${n % 90})`,
  (n) => `${timeOf(n)} \x1b[31mERROR\x1b[0m failed`,
  (n) => `${timeOf(n)} INFO caf\xe9 ${n}`,
  (n) => `${timeOf(n + 1e6)} INFO tomorrow\r`,
  (n) => `13/02/2026 10:00:00 INFO ${"long ".repeat(n % 1200)}`,
  (n) => JSON.stringify({ time: timeOf(n), level: "info", [`key${n % 5}`]: n }),
  () => "# comment",
  () => "",
];

export const pick = <Item>(random: SeededRandom, items: readonly Item[]): Item =>
  items[random.next() % items.length] as Item;

/** Returns a function that makes the next lines of a log, as Latin-1. */
export function logWriter(random: SeededRandom): (count: number, isOrdinary?: boolean) => Buffer {
  const usual = pick(random, Object.values(LINES));
  let n = random.next() % 100_000;
  return (count, isOrdinary = random.next() % 4 > 0) => {
    const [odd, period] = [pick(random, ODD_LINES), pick(random, [1, 3, 40])];
    const lineAt = (index: number): string => (isOrdinary || index % period > 0 ? usual : odd)(n + index);
    const lines = Array.from({ length: count }, (_, index) => `${lineAt(index)}\n`);
    n += count;
    return Buffer.from(lines.join(""), "latin1");
  };
}

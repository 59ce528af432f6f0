/**
 * Measures the first screen, scrolling and live tail of the Explore page. It uses Chromium and three secured nodes.
 *
 *     npm run tool -- bench-explore --size 256MiB --seconds 20
 */

import { appendFileSync, existsSync, mkdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { chromium, type Page } from "playwright-core";
import { formatByteSize } from "../../src/base/byte-size.js";
import { packageRoot } from "../../src/base/package-root.js";
import { startConsole, startSecuredCluster } from "../../test/support/console-process.js";
import { findChromium } from "../../test/support/find-chromium.js";
import { DEFAULT_LOG_OPTIONS, generateLog } from "../../test/support/logs/generator/log-generator.js";
import { LOG_START_MS } from "../../test/support/logs/generator/traffic-clock.js";
import { Processes } from "../../test/support/node-process.js";
import { byteSize, choice, onSignals, readFlags, run, ScriptError, wholeNumber } from "../command-line.js";
import { timeText } from "./local/measure.js";

const HELP = `Usage: npm run tool -- bench-explore [options]

  --only PART      open, scroll or live (default: all)
  --size SIZE      size of the logs, which span two days (default 5GiB), cached in .cache/bench
  --runs N         times that the page is opened; medians are shown (default 5)
  --lines N        lines to scroll through (default 100000)
  --seconds N      duration of the live tail (default 60)
  --chromium PATH  the browser (default: Chromium on the PATH)
`;

const NODES = ["web-1", "web-2", "web-3"];
const HOURS = 48;
const ROWS_PER_FRAME = 40;
const LIVE_LINES_PER_SECOND = 40;
const FLOOD_LINES = 5000;

/** Each node gets one generated hour, repeated with the timestamps of each hour. That is much faster than generating all. */
function generate(directory: string, bytes: number): void {
  const draft = `${directory}.part`;
  rmSync(draft, { recursive: true, force: true });
  for (const [seed, node] of NODES.entries()) {
    mkdirSync(join(draft, node), { recursive: true });
    const length = { bytes: Math.ceil(bytes / HOURS / NODES.length) };
    const log = Buffer.concat(
      Array.from(generateLog({ ...DEFAULT_LOG_OPTIONS, seed, length }), (block) => Buffer.from(block)),
    );
    const stamps = Array.from(
      log.toString("latin1").matchAll(/(?<=\[)\d\d\/Mar\/2026:\d\d:\d\d:\d\d/g),
      ({ index }) => index,
    );
    for (let hour = 0; hour < HOURS; hour += 1) {
      const texts = Array.from({ length: 3600 }, (_, second) => {
        const time = new Date(LOG_START_MS + (hour * 3600 + second) * 1000).toISOString();
        return Buffer.from(`${time.slice(8, 10)}/Mar/2026:${time.slice(11, 19)}`);
      });
      for (const at of stamps) log.set(texts[Math.floor((3600 * at) / log.length)] ?? [], at);
      appendFileSync(join(draft, node, "access.log"), log);
    }
  }
  renameSync(draft, directory);
}

async function load(page: Page, url: string, query: string): Promise<void> {
  await page.goto("about:blank");
  await page.goto(new URL(`#/explore?${query}`, url).href, { waitUntil: "commit" });
}

/** Returns the milliseconds from the start of the navigation until an element exists. */
const timeOf = async (page: Page, selector: string): Promise<number> =>
  Number(await (await page.waitForFunction(`document.querySelector('${selector}') && performance.now()`)).jsonValue());

async function open(page: Page, url: string, inputs: string, runs: number): Promise<string> {
  await page.goto(url);
  await timeOf(page, ".explore[data-phase=done]");
  const times: (readonly [number, number])[] = [];
  for (let round = 1; round <= runs; round += 1) {
    // A different range each time keeps the nodes from using cached results.
    await load(page, url, `${inputs}since=${60 + round}m`);
    times.push([await timeOf(page, "button.row"), await timeOf(page, ".facets:not(.is-stale) .facet")]);
    await timeOf(page, ".explore[data-phase=done]");
  }
  const [lines, counts] = [0, 1].map((index) => timeText(times.map((pair) => (pair[index] ?? 0) / 1000)));
  const [total, coverage] = await page.locator(".total, .coverage summary").allTextContents();
  return `first lines ${lines}, histogram and facets ${counts} (${total}; ${coverage})`;
}

/** Returns the JavaScript heap after garbage collection, and the number of DOM nodes. */
async function memoryOf(page: Page): Promise<string> {
  const session = await page.context().newCDPSession(page);
  await session.send("HeapProfiler.collectGarbage");
  const [{ usedSize }, { nodes }] = [
    await session.send("Runtime.getHeapUsage"),
    await session.send("Memory.getDOMCounters"),
  ];
  await session.detach();
  return `${formatByteSize(usedSize)} and ${nodes} nodes`;
}

/** Runs `step` in the page once per frame until it returns true, and returns the time of each frame in milliseconds. */
const frames = (page: Page, step: string): Promise<readonly number[]> =>
  page.evaluate(`(async () => {
    const [times, start] = [[], performance.now()];
    for (let last = await new Promise(requestAnimationFrame); !(${step}); ) {
      const now = await new Promise(requestAnimationFrame);
      times.push(now - last);
      last = now;
    }
    return times;
  })()`);

/** `parts` each return frame times. The memory is measured after the first and the last. */
async function smoothness(page: Page, parts: readonly string[]): Promise<string> {
  const [times, memory]: [number[], string[]] = [[], []];
  for (const step of parts) {
    for (const time of await frames(page, step)) times.push(time);
    memory.push(await memoryOf(page));
  }
  const sorted = times.sort((left, right) => left - right);
  const [p50, p99] = [0.5, 0.99].map((share) => sorted[Math.floor(share * sorted.length)]?.toFixed(0));
  return `frames ${p50} ms (median), ${p99} ms (p99); memory ${memory.join(", then ")}`;
}

async function scroll(page: Page, url: string, lines: number): Promise<string> {
  await load(page, url, "in=web:&since=24h");
  await timeOf(page, ".explore[data-phase=done]");
  const scroller = "document.querySelector('.scroller')";
  const first = `Number(${scroller}.querySelector('li').dataset.index)`;
  const isAtEnd = `${scroller}.textContent.includes('End of')`;
  const step = (row: number): string =>
    `(${scroller}.scrollBy(0, ${ROWS_PER_FRAME * 24}), ${first} >= ${row} || ${isAtEnd})`;
  const result = await smoothness(page, [step(lines / 5), step(lines)]);
  return `${await page.evaluate(first)} lines in ${((await timeOf(page, "li")) / 1000).toFixed(0)} s: ${result}`;
}

/** Writes steadily, with a flood every ten seconds. */
async function live(page: Page, url: string, files: readonly string[], seconds: number): Promise<string> {
  await load(page, url, "in=live:&live=1");
  await page.getByText("Scroll or open a line to pause").waitFor();
  let [written, isWriting] = [0, true];
  const write = async (): Promise<void> => {
    for (let tick = 0; isWriting; tick += 1) {
      const lines = Array.from({ length: tick % 100 === 0 ? FLOOD_LINES : LIVE_LINES_PER_SECOND / 10 }, () =>
        JSON.stringify({ time: new Date().toISOString(), level: "info", message: `request ${written++} served` }),
      );
      appendFileSync(files[tick % files.length] ?? "", `${lines.join("\n")}\n`);
      await setTimeout(100);
    }
  };
  const writing = write();
  const result = await smoothness(
    page,
    [0.5, 0.5].map((share) => `performance.now() - start > ${share * seconds * 1000}`),
  );
  isWriting = false;
  await writing;
  if (!(await page.locator(".scroller").textContent())?.includes("Turn off Live") && seconds >= 60) {
    throw new ScriptError("the live tail did not fill its list");
  }
  return `${written} lines in ${seconds} s: ${result}`;
}

await run("bench-explore", async () => {
  const text = (value: string) => ({ type: "string", default: value }) as const;
  const flags = readFlags(HELP, {
    ...{ only: { type: "string" } as const, size: text("5GiB"), runs: text("5") },
    ...{ lines: text("100000"), seconds: text("60"), chromium: { type: "string" } as const },
  });
  const parts = choice("--only", flags.only, ["open", "scroll", "live"], String);
  const [bytes, runs] = [byteSize("--size", flags.size), wholeNumber("--runs", flags.runs, 1)];
  const [lines, seconds] = [wholeNumber("--lines", flags.lines, 5), wholeNumber("--seconds", flags.seconds, 2)];
  const executablePath = flags.chromium ?? findChromium();
  if (executablePath === undefined)
    throw new ScriptError("Chromium is not on the PATH; install it, or pass --chromium");
  if (!existsSync(executablePath)) throw new ScriptError(`there is no ${executablePath}; check --chromium`);
  const directory = join(packageRoot(), `.cache/bench/explore-${bytes}`);
  if (!existsSync(directory)) generate(directory, bytes);
  const processes = new Processes();
  onSignals((code) => void processes.close().then(() => process.exit(code)));
  const browser = await chromium.launch({ executablePath, args: ["--disable-background-networking"] });
  try {
    const files = NODES.map((node) => join(processes.directory, node, "app.log"));
    const sources = NODES.map((node) => {
      mkdirSync(join(processes.directory, node));
      return [node, ["--logs", `web=${join(directory, node)}`, "--logs", `live=${join(processes.directory, node)}`]];
    });
    for (const file of files)
      writeFileSync(file, `${JSON.stringify({ time: new Date(), level: "info", message: "up" })}\n`);
    const cluster = await startSecuredCluster(processes, Object.fromEntries(sources));
    const { url } = await startConsole(processes, [], await cluster.signIn("bench", "--roles", "read,submit"));
    // The measurements evaluate strings in the page, which its policy forbids.
    const page = await browser.newPage({ viewport: { width: 1400, height: 900 }, bypassCSP: true });
    page.setDefaultTimeout(120_000);
    await page.goto(url);
    const print = (name: string, result: string): boolean => process.stdout.write(`${name}: ${result}\n`);
    if (parts.includes("open")) print("open, cluster", await open(page, url, "in=web:&", runs));
    if (parts.includes("scroll")) print("scroll", await scroll(page, url, lines));
    if (parts.includes("live")) print("live", await live(page, url, files, seconds));
    if (parts.includes("open"))
      print("open, local", await open(page, (await startConsole(processes, [directory])).url, "", runs));
  } finally {
    await browser.close();
    await processes.close();
  }
});

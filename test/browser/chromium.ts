/** A page in a headless Chromium of this machine, over the browser's own protocol. It reaches no network. */

import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Readable, Writable } from "node:stream";
import { pathToFileURL } from "node:url";

/** The first that is installed; undefined without any. */
export const CHROMIUM = ["chromium", "chromium-browser", "google-chrome"].find(
  (name) => spawnSync(name, ["--version"]).status === 0,
);

const FLAGS = [
  "--headless=new",
  "--no-sandbox",
  "--disable-gpu",
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
  "--no-first-run",
  "--host-resolver-rules=MAP * ~NOTFOUND",
  "--remote-debugging-pipe",
  "about:blank",
];

type Fields = Readonly<Record<string, unknown>>;

interface Message {
  readonly id?: number;
  readonly method?: string;
  readonly params?: Fields;
  readonly result?: Fields;
  readonly error?: { readonly message: string };
}

export class BrowserPage {
  /** What the page logged as an error, or threw. */
  readonly errors: string[] = [];
  /** Addresses that the page asked for, besides its own. */
  readonly requests: string[] = [];
  readonly #browser: ChildProcess;
  readonly #profile: string;
  readonly #waiting = new Map<number, (message: Message) => void>();
  #session: string | undefined;
  #lastId = 0;

  private constructor(browser: ChildProcess, profile: string) {
    this.#browser = browser;
    this.#profile = profile;
    let text = "";
    (browser.stdio[4] as Readable).setEncoding("utf8").on("data", (part: string) => {
      const messages = (text + part).split("\0");
      text = messages.pop() ?? "";
      for (const message of messages) this.#receive(JSON.parse(message));
    });
  }

  /** Opens a file, as a reader does who got it by mail. */
  static async open(file: string, width: number, height = 900): Promise<BrowserPage> {
    const profile = mkdtempSync(join(tmpdir(), "logmr-chromium-"));
    const browser = spawn(CHROMIUM ?? "", [...FLAGS, `--user-data-dir=${profile}`], {
      stdio: ["ignore", "ignore", "ignore", "pipe", "pipe"],
      detached: true,
    });
    const page = new BrowserPage(browser, profile);
    const { targetId } = await page.call("Target.createTarget", { url: "about:blank" });
    const { sessionId } = await page.call("Target.attachToTarget", { targetId, flatten: true });
    page.#session = String(sessionId);
    for (const domain of ["Page", "Runtime", "Network", "Log"]) await page.call(`${domain}.enable`);
    await page.resize(width, height);
    await page.call("Page.navigate", { url: pathToFileURL(file).href });
    // A page without a script of its own is ready when it is loaded.
    const isReady = "!document.getElementById('report') || document.documentElement.dataset.ready === 'true'";
    await page.until(`location.protocol === 'file:' && document.readyState === 'complete' && (${isReady})`);
    return page;
  }

  async call(method: string, params: Fields = {}): Promise<Fields> {
    this.#lastId += 1;
    const id = this.#lastId;
    const session = this.#session === undefined ? {} : { sessionId: this.#session };
    (this.#browser.stdio[3] as Writable).write(`${JSON.stringify({ id, method, params, ...session })}\0`);
    const { result, error } = await new Promise<Message>((resolve) => this.#waiting.set(id, resolve));
    if (error !== undefined) throw new Error(`${method}: ${error.message}`);
    return result ?? {};
  }

  /** The value of an expression in the page. */
  async value<Value>(expression: string): Promise<Value> {
    const { result, exceptionDetails } = await this.call("Runtime.evaluate", { expression, returnByValue: true });
    if (exceptionDetails !== undefined) throw new Error(`${expression}: ${JSON.stringify(exceptionDetails)}`);
    return (result as { readonly value: Value }).value;
  }

  /** What a promise in the page becomes. */
  async awaited<Value>(expression: string): Promise<Value> {
    const asked = { expression, returnByValue: true, awaitPromise: true };
    const { result, exceptionDetails } = await this.call("Runtime.evaluate", asked);
    if (exceptionDetails !== undefined) throw new Error(JSON.stringify(exceptionDetails));
    return (result as { readonly value: Value }).value;
  }

  /** As the reader's system asks for it. */
  async setColorScheme(value: "light" | "dark"): Promise<void> {
    await this.call("Emulation.setEmulatedMedia", { features: [{ name: "prefers-color-scheme", value }] });
  }

  /** Waits until an expression is true; the test's own time limit ends it. */
  async until(expression: string): Promise<void> {
    const test = `new Promise((resolve) => requestAnimationFrame(() => resolve(Boolean(${expression}))))`;
    let isTrue = false;
    while (!isTrue) {
      // While a page is loaded, what was asked of the one before has no answer.
      const none: Fields = {};
      const asked = this.call("Runtime.evaluate", { expression: test, awaitPromise: true });
      const { result } = await asked.catch(() => none);
      isTrue = (result as { readonly value?: unknown } | undefined)?.value === true;
    }
  }

  async resize(width: number, height = 900): Promise<void> {
    const isPhone = width < 600;
    await this.call("Emulation.setDeviceMetricsOverride", { width, height, deviceScaleFactor: 1, mobile: isPhone });
  }

  async press(key: string): Promise<void> {
    await this.call("Input.dispatchKeyEvent", { type: "keyDown", key, text: key.length === 1 ? key : "" });
    await this.call("Input.dispatchKeyEvent", { type: "keyUp", key });
  }

  async click(selector: string): Promise<void> {
    await this.value(`document.querySelector(${JSON.stringify(selector)}).click()`);
  }

  /** An attribute of each element that fits. */
  attributes(selector: string, name: string): Promise<string[]> {
    return this.value(
      `[...document.querySelectorAll(${JSON.stringify(selector)})].map((one) => one.getAttribute("${name}"))`,
    );
  }

  /** Clicks a button that saves a file; returns the text of the file, which is written nowhere. */
  saved(selector: string): Promise<string> {
    return this.awaited(`new Promise((resolve) => {
      const { createObjectURL } = URL;
      const { click } = HTMLAnchorElement.prototype;
      URL.createObjectURL = (blob) => (resolve(blob.text()), "");
      HTMLAnchorElement.prototype.click = () => {};
      document.querySelector(${JSON.stringify(selector)}).click();
      URL.createObjectURL = createObjectURL;
      HTMLAnchorElement.prototype.click = click;
    })`);
  }

  /** From one place to another one, in pixels of the window. */
  async drag(from: readonly [number, number], to: readonly [number, number]): Promise<void> {
    const event = (type: string, [x, y]: readonly [number, number]): Promise<Fields> =>
      this.call("Input.dispatchMouseEvent", { type, x, y, button: "left", buttons: 1, clickCount: 1 });
    await event("mousePressed", from);
    await event("mouseMoved", [(from[0] + to[0]) / 2, from[1]]);
    await event("mouseMoved", to);
    await event("mouseReleased", to);
  }

  /** A PNG of the whole page. */
  async picture(): Promise<Buffer> {
    const { data } = await this.call("Page.captureScreenshot", { captureBeyondViewport: true });
    return Buffer.from(String(data), "base64");
  }

  /** A small WebP of the top of the page. */
  async view(width: number, height: number): Promise<Buffer> {
    await this.call("Emulation.setScrollbarsHidden", { hidden: true });
    const clip = { x: 0, y: 0, width, height, scale: 1 };
    const { data } = await this.call("Page.captureScreenshot", { format: "webp", quality: 60, clip });
    return Buffer.from(String(data), "base64");
  }

  /** Ends the browser with all its processes: one that outlived it would go on writing to the profile. */
  async close(): Promise<void> {
    const { pid } = this.#browser;
    const ended = new Promise((resolve) => this.#browser.once("exit", resolve));
    if (pid !== undefined) process.kill(-pid, "SIGKILL");
    await ended;
    rmSync(this.#profile, { recursive: true, force: true, maxRetries: 10, retryDelay: 200 });
  }

  #receive({ id, method, params = {}, ...message }: Message): void {
    if (id !== undefined) {
      this.#waiting.get(id)?.(message);
      this.#waiting.delete(id);
    }
    if (method === "Runtime.exceptionThrown" || (method === "Runtime.consoleAPICalled" && params["type"] === "error")) {
      this.errors.push(JSON.stringify(params));
    }
    if (method === "Log.entryAdded" && (params["entry"] as Fields)["level"] === "error") {
      this.errors.push(JSON.stringify(params));
    }
    const url = method === "Network.requestWillBeSent" ? String((params["request"] as Fields)["url"]) : "";
    if (/^(?!file:|data:|blob:|about:)./.test(url)) this.requests.push(url);
  }
}

import { spawn } from "node:child_process";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { escaped } from "../../report/markup.js";

const LAUNCHERS: Partial<Record<NodeJS.Platform, string>> = { darwin: "open", win32: "explorer" };
const PREFIX = "logmr-ui-";
/** Long enough for a browser's first start. */
const FILE_LIFE_MS = 120_000;

/**
 * Opens a URL in the user's browser, if there is one. The URL contains the token, and other users can see the launcher's
 * arguments. So the launcher gets a private file that redirects to the URL.
 */
export function openBrowser(url: string): void {
  const hasDisplay = Boolean(process.env.DISPLAY || process.env.WAYLAND_DISPLAY);
  const launcher = LAUNCHERS[process.platform] ?? (hasDisplay ? "xdg-open" : undefined);
  if (launcher === undefined) return;
  const directory = makeDirectory();
  const remove = (): void => rmSync(directory, { recursive: true, force: true });
  process.once("exit", remove);
  setTimeout(remove, FILE_LIFE_MS).unref();
  const file = join(directory, "console.html");
  writeFileSync(file, `<!doctype html><meta http-equiv="refresh" content="0;url=${escaped(url)}">`, { mode: 0o600 });
  spawn(launcher, [file], { stdio: "ignore", detached: true })
    .on("error", () => undefined)
    .unref();
}

/**
 * Creates a private directory that the browser can read. A snap, such as Ubuntu's Firefox, has its own /tmp, and can read
 * only the parts of the home directory that are not hidden: https://snapcraft.io/docs/home-interface.
 */
function makeDirectory(): string {
  try {
    const hasSnaps = existsSync(join(homedir(), "snap")) || existsSync("/snap/bin");
    if (hasSnaps) return mkdtempSync(join(homedir(), PREFIX));
  } catch {
    // The home directory is missing or read-only.
  }
  return mkdtempSync(join(tmpdir(), PREFIX));
}

import { spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { escaped } from "../../report/markup.js";

const LAUNCHERS: Partial<Record<NodeJS.Platform, string>> = { darwin: "open", win32: "explorer" };

/**
 * Opens a URL in the user's browser, if there is one. The URL contains the token, and other users can see the launcher's
 * arguments. So the launcher gets a private file that redirects to the URL.
 */
export function openBrowser(url: string): void {
  const hasDisplay = Boolean(process.env.DISPLAY || process.env.WAYLAND_DISPLAY);
  const launcher = LAUNCHERS[process.platform] ?? (hasDisplay ? "xdg-open" : undefined);
  if (launcher === undefined) return;
  const directory = mkdtempSync(join(tmpdir(), "logmr-ui-"));
  process.once("exit", () => rmSync(directory, { recursive: true, force: true }));
  const file = join(directory, "console.html");
  writeFileSync(file, `<!doctype html><meta http-equiv="refresh" content="0;url=${escaped(url)}">`, { mode: 0o600 });
  spawn(launcher, [file], { stdio: "ignore", detached: true })
    .on("error", () => undefined)
    .unref();
}

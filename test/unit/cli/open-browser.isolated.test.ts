import { mkdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { openBrowser } from "../../../src/cli/output/open-browser.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

test.each([false, true])(
  "The browser's launcher gets a private file instead of the URL with the token (snap: %s)",
  async (hasSnaps) => {
    const directory = temporaryDirectory("launcher");
    onTestFinished(() => {
      vi.unstubAllEnvs();
      removeDirectory(directory);
    });
    const log = join(directory, "arguments");
    for (const name of ["xdg-open", "open"])
      writeFileSync(join(directory, name), `#!/bin/sh\necho "$@" > ${log}\n`, { mode: 0o755 });
    for (const name of ["PATH", "TMPDIR"]) vi.stubEnv(name, directory);
    const home = join(directory, "home");
    mkdirSync(hasSnaps ? join(home, "snap") : home, { recursive: true });
    vi.stubEnv("HOME", home);
    vi.stubEnv("DISPLAY", ":0");
    openBrowser("http://127.0.0.1:7403/#token=secret");
    await expect.poll(() => readFileSync(log, "utf8"), { timeout: 60_000 }).toMatch(/^\S+console\.html\n$/);
    const file = readFileSync(log, "utf8").trim();
    // A snap can read neither the temporary directory nor hidden files.
    if (hasSnaps) expect(file.replace(home, "~")).toMatch(/^~\/logmr-ui-\w+\/console\.html$/);
    expect(statSync(file).mode & 0o777).toBe(0o600);
    expect(readFileSync(file, "utf8")).toContain("url=http://127.0.0.1:7403/#token=secret");
  },
);

import { defineConfig, type TestProjectConfiguration, type TestUserConfig } from "vitest/config";
import { BUNDLES, bundleTests } from "./test/support/bundle-tests.js";
import { hideExtraCertificates } from "./test/support/certificates.js";
import { LongestFirst } from "./test/support/longest-first.js";
import { filesOutsideGate, gateFiles, isInSuite, runsAlone, sharesProcess, testFiles } from "./test/support/suites.js";

hideExtraCertificates();

/** Set by scripts/test.mjs. Without it, any test file can be selected. */
const suite = process.env.LOGMR_SUITE ?? "full";
const allFiles = testFiles(import.meta.dirname);
const files =
  process.env.LOGMR_TIER === "gate"
    ? gateFiles(allFiles, suite, filesOutsideGate(import.meta.dirname))
    : allFiles.filter((file) => isInSuite(file, suite));

// On a busy machine, tests that restart nodes repeatedly take minutes. In CI, simulations get only the CPU time that is left over.
const timeoutMs = suite === "sim" ? 1_800_000 : 300_000;

/** With these flags, vitest follows the imports of the sources. */
const followsImports = process.argv.some((word) => /^(?:--changed|--watch|-w$)/.test(word));
/** The `root` suite would leave bundles that the owner of the checkout cannot delete. */
const isBundled = ["quick", "sim", "slow", "long"].includes(suite) && !followsImports;

function project(name: string, include: string[], options: TestUserConfig): TestProjectConfiguration {
  const plugins = isBundled ? [bundleTests(import.meta.dirname, `${suite}-${name}`, include)] : [];
  return { extends: true, plugins, test: { name, include, ...options } };
}

export default defineConfig({
  test: {
    server: { deps: { external: [BUNDLES] } },
    // Saves most of the time of a test file that is run again. A whole suite transforms each module only once anyway.
    experimental: { fsModuleCache: suite === "full", fsModuleCachePath: ".cache/vitest" },
    setupFiles: ["test/support/setup.ts"],
    pool: "forks",
    // Many slow tests spend much of their time waiting for other processes.
    maxWorkers: suite === "slow" ? 4 : 2,
    sequence: { sequencer: LongestFirst },
    // Simulations allocate mostly short-lived objects.
    execArgv: suite === "sim" ? ["--max-semi-space-size=64"] : [],
    testTimeout: timeoutMs,
    hookTimeout: timeoutMs,
    projects: [
      project("shared", files.filter(sharesProcess), { isolate: false }),
      project(
        "isolated",
        files.filter((file) => !sharesProcess(file) && !runsAlone(file)),
        { isolate: true },
      ),
      project("alone", files.filter(runsAlone), { isolate: true, maxWorkers: 1, sequence: { groupOrder: 1 } }),
    ],
  },
});

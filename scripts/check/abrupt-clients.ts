/**
 * Runs clients that stall, cancel and disconnect against a node and its console. They call every RPC and HTTP route at
 * random, on loopback, with and without TLS. Exits with code 1 if a process exits, logs an error, or leaks. Needs Linux.
 *
 *     npm run tool -- abrupt-clients --seconds 600 --seed 1
 */

import { setTimeout as sleep } from "node:timers/promises";
import { Processes } from "../../test/support/node-process.js";
import { choice, onSignals, readFlags, run, ScriptError, wholeNumber } from "../command-line.js";
import { runCampaign } from "./abrupt-clients/campaign.js";
import { MODES, type Mode, startTarget } from "./abrupt-clients/target.js";
import { MemoryWatch } from "./load/memory-watch.js";

const HELP = `Usage: npm run tool -- abrupt-clients [options]

  --seconds N    how long the clients run (default 600); memory is judged from 360 s on
  --rate N       new connections per second and node (default 10)
  --seed N       seed of the clients' choices (default 1)
  --mode NAME    run only tls or plaintext (default: both at once)
`;

const WARM_UP_MS = 110_000;
/** The largest ratio of the final memory to the memory after the warm-up that counts as flat. */
const MAX_GROWTH = 1.1;
/** V8 enlarges its young generation under load, up to this size, however little of it is live. */
const YOUNG_GENERATION_BYTES = 32 * 2 ** 20;

const mebibytes = (bytes: number): string => `${(bytes / 2 ** 20).toFixed(1)} MiB`;

await run("abrupt-clients", async () => {
  const flags = readFlags(HELP, {
    seconds: { type: "string", default: "600" },
    rate: { type: "string", default: "10" },
    seed: { type: "string", default: "1" },
    mode: { type: "string" },
  });
  const durationMs = 1000 * wholeNumber("--seconds", flags.seconds, 1);
  const [rate, seed] = [wholeNumber("--rate", flags.rate, 1), wholeNumber("--seed", flags.seed, 0)];
  const modes = choice("--mode", flags.mode, MODES, (mode) => mode);
  const processes = new Processes();
  onSignals((code) => void processes.close().then(() => process.exit(code)));

  const check = async (mode: Mode): Promise<readonly string[]> => {
    const target = await startTarget(processes, mode);
    const watches = Object.entries(target.pids).map(([name, pid]) => ({ name, pid, memory: new MemoryWatch([pid]) }));
    const liveHeapsAfter = async (delayMs: number): Promise<readonly number[]> => {
      await sleep(delayMs);
      return await Promise.all(watches.map(({ pid }) => target.heap.liveBytes(pid).catch(() => Number.NaN)));
    };
    const heaps = Promise.all([liveHeapsAfter(durationMs / 3), liveHeapsAfter(durationMs)]);
    const endMs = performance.now() + durationMs;
    const isOver = (): boolean => performance.now() >= endMs;
    const report = await runCampaign(target, { seed, rate, isOver }).finally(() => {
      for (const { memory } of watches) memory.stop();
    });
    const problems = [...report.problems];
    console.log(`${mode}: ${report.connections} connections, ${report.requests} requests, ${report.freezes} freezes`);
    console.log(`  routes   ${report.unusedRoutes.length === 0 ? "all" : `all but ${report.unusedRoutes.join(", ")}`}`);
    const [earlyHeaps, finalHeaps] = await heaps;
    for (const [index, { name, memory }] of watches.entries()) {
      const [early = Number.NaN, final = Number.NaN] = [earlyHeaps[index], finalHeaps[index]];
      const growth = memory.growthSince(WARM_UP_MS);
      const verdict = Number.isNaN(growth) ? "too short to judge" : `growth ${growth.toFixed(3)}x`;
      const byMinute = memory.series().filter((_, sample) => sample % 30 === 0);
      console.log(
        `  ${name.padEnd(7)}  ${verdict}, peak ${mebibytes(memory.peakBytes)}, by minute ${byMinute.join(" ")}`,
      );
      console.log(`           live heap ${mebibytes(early)} after a third of the run, ${mebibytes(final)} at the end`);
      if (Number.isNaN(growth)) continue;
      if (!(final <= MAX_GROWTH * early))
        problems.push(`the live heap of the ${name} grew by more than ${MAX_GROWTH}x`);
      if (growth > MAX_GROWTH + YOUNG_GENERATION_BYTES / memory.peakBytes)
        problems.push(`the memory of the ${name} grew by more than ${MAX_GROWTH}x plus V8's young generation`);
    }
    return problems.map((problem) => `${mode}: ${problem}`);
  };

  const problems = (await Promise.all(modes.map(check)).finally(() => processes.close())).flat();
  if (problems.length > 0) throw new ScriptError(problems.join("\n"));
  console.log("Every process stayed up, logged no error, and closed the clients' connections.");
});

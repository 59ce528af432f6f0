/** Times a fixed task throughout a soak. A virtual machine's speed varies, and a slow period looks like a fault of the nodes. */

const TEXT = JSON.stringify(Array.from({ length: 2_000 }, (_, n) => ({ n, url: `/items/${n}` })));
const REPEATS = 5;

/** Returns the shortest of a few runs, in milliseconds. Each is brief, so that one is unlikely to wait for a CPU. */
export function timeFixedTask(): number {
  const timesMs = Array.from({ length: REPEATS }, () => {
    const startedMs = performance.now();
    JSON.parse(TEXT);
    return performance.now() - startedMs;
  });
  return Math.min(...timesMs);
}

/** Measures the peak resident memory of another Node process. */

const HOOK =
  'import{isMainThread}from"node:worker_threads";if(isMainThread)process.on("exit",()=>process.stderr.write("peak "+process.resourceUsage().maxRSS+"\\n"))';

/** A module for `node --import` that writes the peak to stderr when the main thread exits. */
export const PEAK_HOOK = `data:text/javascript,${encodeURIComponent(HOOK)}`;

/** Parses the peak from the process's stderr, in bytes. Returns undefined if it is missing. */
export function peakBytesOf(stderr: string): number | undefined {
  const peakKib = /^peak (\d+)$/m.exec(stderr)?.[1];
  return peakKib === undefined ? undefined : Number(peakKib) * 1024;
}

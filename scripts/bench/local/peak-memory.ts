/** The peak of the resident memory of another Node process. */

const HOOK =
  'import{isMainThread}from"node:worker_threads";if(isMainThread)process.on("exit",()=>process.stderr.write("peak "+process.resourceUsage().maxRSS+"\\n"))';

/** For `node --import`: writes the peak to standard error at the end of the main thread. */
export const PEAK_HOOK = `data:text/javascript,${encodeURIComponent(HOOK)}`;

/** Bytes, from the standard error of such a process; undefined if it did not say. */
export function peakBytesOf(stderr: string): number | undefined {
  const peakKib = /^peak (\d+)$/m.exec(stderr)?.[1];
  return peakKib === undefined ? undefined : Number(peakKib) * 1024;
}

import { messageOf, request } from "./api.js";

export interface Polled<Value> {
  /** The last value that was received. It is kept if a later request fails. */
  readonly value?: Value | undefined;
  readonly error?: string;
}

/** Calls a JSON route until `abort`, with a pause after each response. A hidden tab polls less often. */
export async function poll<Value>(
  name: string,
  pauseMs: number,
  abort: AbortSignal,
  onResult: (result: Polled<Value>) => void,
  timeoutMs?: number,
): Promise<void> {
  let value: Value | undefined;
  while (!abort.aborted) {
    try {
      const signal = timeoutMs === undefined ? abort : AbortSignal.any([abort, AbortSignal.timeout(timeoutMs)]);
      value = await (await request(name, {}, signal)).json();
      onResult({ value });
    } catch (error) {
      if (!abort.aborted) onResult({ value, error: messageOf(error) });
    }
    await new Promise((resolve) => setTimeout(resolve, document.hidden ? 5 * pauseMs : pauseMs));
  }
}

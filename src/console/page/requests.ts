/** Hooks that tie requests to the life of a component. */

import { useEffect, useState } from "preact/hooks";
import { messageOf, request, stream } from "./api.js";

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

/** Polls while the component is shown. A change of `key` requests a new value at once. */
export function usePolled<Value>(name: string, pauseMs: number, key?: unknown): Polled<Value> {
  const [result, setResult] = useState<Polled<Value>>({});
  useEffect(() => {
    const controller = new AbortController();
    void poll(name, pauseMs, controller.signal, setResult);
    return () => controller.abort();
  }, [name, pauseMs, key]);
  return result;
}

export interface Streamed<Event extends { readonly type: string }> {
  /** The last event of each type. */
  readonly events: { readonly [Type in Event["type"]]?: Extract<Event, { readonly type: Type }> };
  readonly isRunning: boolean;
  readonly elapsedMs: number;
  readonly error?: string;
}

/** Runs an event route whenever `body` or `key` changes, and cancels the previous request. Without a body, it is idle. */
export function useEvents<Event extends { readonly type: string }>(
  name: string,
  body: object | undefined,
  key?: unknown,
): Streamed<Event> {
  const id = JSON.stringify([name, body, key]);
  const initial = { id, events: {}, isRunning: body !== undefined, elapsedMs: 0 };
  const [state, setState] = useState<Streamed<Event> & { readonly id: string }>(initial);
  useEffect(() => {
    const controller = new AbortController();
    const startedMs = performance.now();
    let current: typeof state = initial;
    const update = (change: Partial<Streamed<Event>>): void => {
      current = { ...current, ...change, elapsedMs: performance.now() - startedMs };
      if (!controller.signal.aborted) setState(current);
    };
    const run = async (given: object): Promise<void> => {
      for await (const event of stream<Event>(name, given, controller.signal)) {
        update({ events: { ...current.events, [event.type]: event } });
      }
      update({ isRunning: false });
    };
    update({});
    if (body !== undefined) run(body).catch((error) => update({ isRunning: false, error: messageOf(error) }));
    return () => controller.abort();
  }, [id]);
  return state.id === id ? state : initial;
}

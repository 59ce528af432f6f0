/** Runs a request of the HTTP API for as long as a component needs it, and repeats it when the cluster has changed. */

import { useEffect, useRef, useState } from "preact/hooks";
import { isOutage, messageOf, stream } from "./api.js";
import { inFormWords } from "./form-words.js";
import { isShort, type Outcome, useRecovery } from "./recovery.js";

export interface Request {
  readonly phase: "running" | "done" | "stopped" | "failed";
  readonly error?: string | undefined;
  stop(): void;
  /** Sends the same request again. */
  repeat(): void;
}

interface StreamOptions {
  /** A change of it sends the request again. */
  readonly key?: unknown;
  /** Whether a complete result is repeated too, so that a view of the present shows at once which logs it lacks. */
  readonly isCurrentView?: boolean;
}

/** Sends `body` whenever it changes, and cancels the previous request. Without a body, nothing is sent. */
export function useStream<Event extends { readonly type: string }>(
  route: string,
  body: object | undefined,
  onEvent: (event: Event) => void,
  options: StreamOptions = {},
): Request & { readonly round: number } {
  const [round, setRound] = useState(0);
  const subject = JSON.stringify([route, body, options.key]);
  const key = `${round} ${subject}`;
  const [end, setEnd] = useState<
    Pick<Request, "phase" | "error"> & { readonly key: string; readonly outcome?: Outcome }
  >();
  const running = useRef<AbortController>(undefined);
  useEffect(() => {
    if (body === undefined) return undefined;
    const controller = new AbortController();
    running.current = controller;
    setEnd(undefined);
    const run = async (): Promise<void> => {
      const shortByType = new Map<string, boolean>();
      try {
        for await (const event of stream<Event>(route, body, controller.signal)) {
          shortByType.set(event.type, isShort(event));
          if (!controller.signal.aborted) onEvent(event);
        }
        const outcome = [...shortByType.values()].includes(true) ? "short" : "complete";
        if (!controller.signal.aborted) setEnd({ key, phase: "done", outcome });
      } catch (error) {
        const outcome = isOutage(error) ? "short" : "failed";
        if (!controller.signal.aborted) setEnd({ key, phase: "failed", error: inFormWords(messageOf(error)), outcome });
      }
    };
    void run();
    return () => controller.abort();
  }, [key]);
  const ended = end?.key === key ? end : undefined;
  const repeat = (): void => setRound((previous) => previous + 1);
  useRecovery({ subject, round, outcome: ended?.outcome, isCurrentView: options.isCurrentView, repeat });
  return {
    phase: ended?.phase ?? "running",
    error: ended?.error,
    round,
    stop() {
      running.current?.abort();
      setEnd({ key, phase: "stopped" });
    },
    repeat,
  };
}

/** For a route that sends one event. `answer` is undefined until that of the current body has arrived. */
export function useAnswer<Event extends { readonly type: string }>(
  route: string,
  body: object | undefined,
): Request & { readonly answer: Event | undefined } {
  const key = JSON.stringify(body);
  const [last, setLast] = useState<{ readonly key: string; readonly event: Event }>();
  const request = useStream<Event>(route, body, (event) => setLast({ key, event }), { isCurrentView: true });
  return { ...request, answer: last?.key === key ? last?.event : undefined };
}

export interface Streamed<Event extends { readonly type: string }> {
  /** The last event of each type. */
  readonly events: { readonly [Type in Event["type"]]?: Extract<Event, { readonly type: Type }> };
  readonly isRunning: boolean;
  readonly elapsedMs: number;
  readonly error?: string | undefined;
}

/** For a route that sends several types of events. Those of an earlier attempt stay until they are replaced. */
export function useEvents<Event extends { readonly type: string }>(
  route: string,
  body: object | undefined,
  key?: unknown,
): Streamed<Event> {
  type State = Pick<Streamed<Event>, "events" | "elapsedMs"> & { readonly id: string };
  const id = JSON.stringify([route, body, key]);
  const initial: State = { id, events: {}, elapsedMs: 0 };
  const [state, setState] = useState(initial);
  const startedMs = performance.now();
  const onEvent = (event: Event): void =>
    setState((before) => ({
      id,
      events: { ...(before.id === id && before.events), [event.type]: event },
      elapsedMs: performance.now() - startedMs,
    }));
  const { phase, error } = useStream<Event>(route, body, onEvent, { key });
  const { events, elapsedMs } = state.id === id && phase !== "failed" ? state : initial;
  return { events, elapsedMs, error, isRunning: body !== undefined && phase === "running" };
}

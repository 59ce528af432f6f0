/** Runs a request of the HTTP API for as long as a component needs it. */

import { useEffect, useRef, useState } from "preact/hooks";
import { messageOf, stream } from "./api.js";
import { membersOfView } from "./explore/view.js";
import { isReachable } from "./status.js";

export interface Request {
  readonly phase: "running" | "done" | "stopped" | "failed";
  readonly error?: string | undefined;
  stop(): void;
  /** Sends the same request again. */
  repeat(): void;
}

/**
 * Sends `body` whenever it changes, and cancels the previous request. Without a body, nothing is sent. A failed request is
 * repeated when a lost connection returns.
 */
export function useStream<Event extends { readonly type: string }>(
  route: string,
  body: object | undefined,
  onEvent: (event: Event) => void,
): Request {
  const [round, setRound] = useState(0);
  const key = `${round} ${JSON.stringify(body)}`;
  const [end, setEnd] = useState<Pick<Request, "phase" | "error"> & { readonly key: string }>();
  const running = useRef<AbortController>(undefined);
  useEffect(() => {
    if (body === undefined) return undefined;
    const controller = new AbortController();
    running.current = controller;
    setEnd(undefined);
    const run = async (): Promise<void> => {
      try {
        for await (const event of stream<Event>(route, body, controller.signal)) {
          if (!controller.signal.aborted) onEvent(event);
        }
        if (!controller.signal.aborted) setEnd({ key, phase: "done" });
      } catch (error) {
        if (!controller.signal.aborted) setEnd({ key, phase: "failed", error: messageOf(error) });
      }
    };
    void run();
    return () => controller.abort();
  }, [route, key]);
  useEffect(() => {
    if (isReachable.value && end?.phase === "failed") setRound((previous) => previous + 1);
  }, [isReachable.value]);
  return {
    phase: end?.key === key ? end.phase : "running",
    error: end?.key === key ? end.error : undefined,
    stop() {
      running.current?.abort();
      setEnd({ key, phase: "stopped" });
    },
    repeat: () => setRound((previous) => previous + 1),
  };
}

/** A result lacks the nodes that were down, so its request is repeated when a node returns or fails. */
export function useRepeatOnNodeChange({ repeat }: Request): void {
  const alive = membersOfView()
    .flatMap(({ id, state, ephemeral }) => (state === "alive" && !ephemeral ? id : []))
    .sort()
    .join();
  const lastAlive = useRef(alive);
  useEffect(() => {
    if (lastAlive.current !== alive) repeat();
    lastAlive.current = alive;
  }, [alive]);
}

/** For a route that sends one event. `answer` is undefined until that of the current body has arrived. */
export function useAnswer<Event extends { readonly type: string }>(
  route: string,
  body: object | undefined,
): Request & { readonly answer: Event | undefined } {
  const key = JSON.stringify(body);
  const [last, setLast] = useState<{ readonly key: string; readonly event: Event }>();
  const request = useStream<Event>(route, body, (event) => setLast({ key, event }));
  useRepeatOnNodeChange(request);
  return { ...request, answer: last?.key === key ? last?.event : undefined };
}

/** Effects that end when their component is removed, or when one of their inputs changes. */

import { type Inputs, useEffect } from "preact/hooks";

/** Like `useEffect`, but the signal aborts in place of a cleanup function. */
export function useAbortable(start: (abort: AbortSignal) => void, inputs: Inputs): void {
  useEffect(() => {
    const controller = new AbortController();
    start(controller.signal);
    return () => controller.abort();
  }, inputs);
}

/** Listens on the window. The listener is replaced only when `inputs` change. */
export function useWindowEvent<Type extends keyof WindowEventMap>(
  type: Type,
  listener: (event: WindowEventMap[Type]) => void,
  inputs: Inputs = [],
): void {
  useAbortable((signal) => addEventListener(type, listener, { signal }), inputs);
}

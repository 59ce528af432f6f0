import { useState } from "preact/hooks";
import { useAbortable } from "./effects.js";
import { type Polled, poll } from "./requests.js";
import { clusterState } from "./status.js";

/** Polls a JSON route while the component is shown. A change of `key` or of the cluster requests a new value at once. */
export function usePolled<Value>(name: string, pauseMs: number, key?: unknown): Polled<Value> {
  const [result, setResult] = useState<Polled<Value>>({});
  useAbortable((abort) => void poll(name, pauseMs, abort, setResult), [name, pauseMs, key, clusterState.value]);
  return result;
}

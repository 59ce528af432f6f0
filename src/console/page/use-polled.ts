import { useEffect, useState } from "preact/hooks";
import { type Polled, poll } from "./requests.js";
import { clusterState } from "./status.js";

/** Polls a JSON route while the component is shown. A change of `key` or of the cluster requests a new value at once. */
export function usePolled<Value>(name: string, pauseMs: number, key?: unknown): Polled<Value> {
  const [result, setResult] = useState<Polled<Value>>({});
  useEffect(() => {
    const controller = new AbortController();
    void poll(name, pauseMs, controller.signal, setResult);
    return () => controller.abort();
  }, [name, pauseMs, key, clusterState.value]);
  return result;
}

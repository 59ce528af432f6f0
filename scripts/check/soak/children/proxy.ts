/** The process between the nodes and the bucket. In the load generator, the proxy would delay every read of a kept log. */

import { type OutageProxy, startOutageProxy } from "../../../../test/support/servers/outage-proxy.js";
import { type Child, serve } from "./calls.js";

let proxy: OutageProxy | undefined;

const operations = {
  /** Returns the port on `host` that leads to the port `target`. */
  async listen(target: number, host: string): Promise<number> {
    proxy = await startOutageProxy(target, host);
    return proxy.port;
  },
  setDown: (isDown: boolean): void => proxy?.setDown(isDown),
};
export type BucketProxy = Child<typeof operations>;

serve(operations);

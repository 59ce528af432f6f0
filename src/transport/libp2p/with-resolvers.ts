/** Polyfills `Promise.withResolvers` on Node 20. libp2p uses it at load time, so import this module first. */

interface Resolvers {
  promise: Promise<unknown>;
  resolve: (value: unknown) => void;
  reject: (reason?: unknown) => void;
}

const promises: PromiseConstructor & { withResolvers?: () => Resolvers } = Promise;

promises.withResolvers ??= () => {
  let resolve: Resolvers["resolve"] = () => undefined;
  let reject: Resolvers["reject"] = () => undefined;
  const promise = new Promise((onResolved, onRejected) => {
    resolve = onResolved;
    reject = onRejected;
  });
  return { promise, resolve, reject };
};

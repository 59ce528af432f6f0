/** The client of the inspector thread (`inspector.ts`). Starts the thread on demand, and again if it exits. */

import { Worker } from "node:worker_threads";
import type { Digest } from "../../base/ids.js";
import { builtFile } from "../../base/package-root.js";
import type { OpenText } from "./describe-file.js";
import type { DescribedDirectory, DirectoryRequest } from "./directory-source.js";
import type { InspectorReply, InspectorRequest, MemberRequest } from "./inspector.js";

const INSPECTOR_FILE = builtFile("bin/inspector.js");

type OnReply = (reply: InspectorReply | undefined) => void;

export class FileInspector {
  #worker: Worker | undefined;
  #nextNumber = 1;
  readonly #pending = new Map<number, OnReply>();
  readonly #dataDir: string;

  constructor(dataDir: string) {
    this.#dataDir = dataDir;
  }

  /** Describes the files that match a glob. Passes undefined if the thread exited first. */
  describe(request: DirectoryRequest, done: (found: DescribedDirectory | undefined) => void): void {
    this.#send<Extract<InspectorRequest, { kind: "describe" }>>({ kind: "describe", ...request }, (reply) =>
      done(reply?.kind === "described" ? reply.found : undefined),
    );
  }

  /** Locates a member of an archive and computes its digests. Passes undefined if it is missing or too short. */
  findMember(
    request: MemberRequest & { readonly wallMs: number },
    done: (found: Extract<InspectorReply, { kind: "member" }>["found"]) => void,
  ): void {
    this.#send<Extract<InspectorRequest, { kind: "member" }>>({ kind: "member", ...request }, (reply) =>
      done(reply?.kind === "member" ? reply.found : undefined),
    );
  }

  /**
   * Computes the digests of the sampled pages within `fileBytes`. Passes undefined if the file is too short or
   * unreadable.
   */
  digests(file: OpenText, fileBytes: number, done: (digests: readonly Digest[] | undefined) => void): void {
    this.#send<Extract<InspectorRequest, { kind: "digests" }>>({ kind: "digests", file, fileBytes }, (reply) =>
      done(reply?.kind === "digests" ? reply.digests : undefined),
    );
  }

  /** Terminates the thread. Pending callbacks are never called. */
  async close(): Promise<void> {
    this.#pending.clear();
    await this.#worker?.terminate();
  }

  #send<Request extends InspectorRequest>(request: Omit<Request, "number">, onReply: OnReply): void {
    const number = this.#nextNumber++;
    this.#pending.set(number, onReply);
    this.#worker ??= this.#start();
    this.#worker.postMessage({ ...request, number });
  }

  #start(): Worker {
    const worker = new Worker(INSPECTOR_FILE, { workerData: this.#dataDir, trackUnmanagedFds: false });
    // Scanning threads read archives through descriptors that the inspector opened, so those must outlive it. The
    // thread must not keep the process alive.
    worker.unref();
    worker.on("message", (reply: InspectorReply) => {
      const onReply = this.#pending.get(reply.number);
      this.#pending.delete(reply.number);
      onReply?.(reply);
    });
    // An `exit` event follows, which fails the pending requests.
    worker.on("error", () => undefined);
    worker.on("exit", () => {
      this.#worker = undefined;
      const pending = [...this.#pending.values()];
      this.#pending.clear();
      for (const onReply of pending) onReply(undefined);
    });
    return worker;
  }
}

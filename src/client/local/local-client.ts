/** Queries local files in this process. Code that only some commands need is loaded on demand. */

import { definedOnly } from "../../base/defined-only.js";
import { exceedsEncoded, tooLargeMessage } from "../../cluster/job/result-codec.js";
import type { ResultTable } from "../../job/result.js";
import { isJournalName } from "../../sources/journal/journal-name.js";
import { stateOfInputs } from "../../sources/local/inputs.js";
import { refuseToFollowUrls } from "../../sources/model/input-error.js";
import { isUrl } from "../../sources/model/object-url.js";
import { STDIN } from "../../sources/reading/stdin-reader.js";
import { CommandError, EXIT, usageError } from "../exit-codes.js";
import { withOwnPseudonymKey } from "../pseudonym-key.js";
import type {
  ClientOptions,
  DetectedFile,
  FollowEvents,
  FollowRequest,
  QueryClient,
  QueryRequest,
  QueryResult,
  Snapshot,
} from "../query-client.js";
import type { GroupCache } from "./group-cache.js";
import type { LiveInputs } from "./live-inputs.js";
import type { LocalQueryOptions } from "./local-options.js";
import { streamLocalQuery } from "./local-query.js";

export class LocalQueryClient implements QueryClient {
  readonly node = undefined;
  readonly #options: ClientOptions;
  #files: readonly string[];
  /** Set by the first {@link poll}. */
  #followed: LiveInputs | undefined;
  #kept: GroupCache | undefined;

  constructor(options: ClientOptions) {
    this.#options = options;
    this.#files = options.inputs;
  }

  async query<Output>(request: QueryRequest, consume: (result: QueryResult) => Promise<Output>): Promise<Output> {
    const { observer, maxResultBytes } = this.#options;
    try {
      return await streamLocalQuery(this.#optionsFor(request), (result) => {
        observer?.onIdle?.();
        if (maxResultBytes !== undefined && exceedsEncoded(result.table, maxResultBytes)) {
          throw new CommandError(EXIT.failed, tooLargeMessage(maxResultBytes));
        }
        return consume(result);
      });
    } finally {
      observer?.onIdle?.();
    }
  }

  async explain(request: QueryRequest): Promise<ResultTable> {
    const { explainLocalQuery } = await import("./explain.js");
    return await explainLocalQuery(this.#optionsFor(request));
  }

  async detect(): Promise<readonly DetectedFile[]> {
    const { detectFiles } = await import("./detect-files.js");
    return await detectFiles(this.#files, this.#options.format);
  }

  async snapshot<Output>(
    _title: string,
    use: (snapshot: Snapshot) => Promise<Output>,
    extent = this.#options.extent,
  ): Promise<Output> {
    const { withLocalSnapshot } = await import("./local-snapshot.js");
    if (this.#followed !== undefined || this.#options.repeats === true) {
      this.#kept ??= new (await import("./group-cache.js")).GroupCache();
    }
    // The cache would not notice that an object was replaced, or that the entries of a journal were vacuumed.
    const kept = this.#files.some((name) => isJournalName(name) || isUrl(name)) ? undefined : this.#kept;
    const output = await withLocalSnapshot({ ...this.#options, inputs: this.#files, extent }, kept, use);
    kept?.sweep();
    return output;
  }

  async poll(): Promise<string> {
    const { inputs } = this.#options;
    if (inputs.includes(STDIN)) {
      throw usageError("--live rereads its input, so it cannot read standard input; name the files");
    }
    refuseToFollowUrls(inputs);
    this.#followed ??= new (await import("./live-inputs.js")).LiveInputs(inputs);
    this.#files = await this.#followed.files();
    return await stateOfInputs(this.#files);
  }

  async follow({ outputs, ...request }: FollowRequest, { onResponse }: FollowEvents): Promise<void> {
    const { inputs, format } = this.#options;
    if (inputs.length === 0) {
      throw usageError('no input; name files, directories, globs, "-", or a source such as web:');
    }
    const { tailLocal } = await import("./local-tail.js");
    await tailLocal({ ...request, inputs: [...inputs], format: withOwnPseudonymKey(format) }, onResponse, outputs);
  }

  #optionsFor({ writing, ...request }: QueryRequest): LocalQueryOptions {
    const { format, accessLogsOnly, allowIncomplete, threads, memoryBytes, usesIndexes } = this.#options;
    const { maxResultBytes, observer } = this.#options;
    return {
      ...request,
      files: this.#files,
      ...definedOnly({ format, accessLogsOnly, allowIncomplete, threads, memoryBytes, usesIndexes }),
      // The size limit applies to the whole result, so no row may be written before it is checked.
      ...definedOnly({ writing: maxResultBytes === undefined ? writing : undefined, onProgress: observer?.onProgress }),
    };
  }
}

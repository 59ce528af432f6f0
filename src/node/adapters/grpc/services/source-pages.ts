/** Splits a list of files that exceeds one message. The rest stays in memory briefly, so that holders are asked only once. */

import { randomUUID } from "node:crypto";
import { take } from "../../../../base/take.js";
import { type ListSourcesResponse, SourceFile } from "../../../../generated/logmr/v1/cluster.js";
import { fitInMessage } from "../../../../transport/grpc/fit-in-message.js";

const LIFETIME_MS = 60_000;
/** Beyond this many unfinished lists, a response only counts the files that it omits. */
const MAX_LISTS = 4;

type Page = Pick<ListSourcesResponse, "files" | "omitted" | "nextPageToken">;

export class SourcePages {
  /** By token and user. */
  readonly #rests = new Map<string, readonly SourceFile[]>();

  first(all: readonly SourceFile[], user = ""): Page {
    const files = fitInMessage(all, (file) => SourceFile.encode(file).finish().length);
    const omitted = all.length - files.length;
    if (omitted === 0 || files.length === 0 || this.#rests.size >= MAX_LISTS)
      return { files, omitted, nextPageToken: "" };
    const nextPageToken = randomUUID();
    const key = JSON.stringify([nextPageToken, user]);
    this.#rests.set(key, all.slice(files.length));
    setTimeout(() => this.#rests.delete(key), LIFETIME_MS).unref();
    return { files, omitted, nextPageToken };
  }

  /** Returns undefined if the token has expired, was used, or belongs to another user. */
  next(token: string, user = ""): Page | undefined {
    const rest = take(this.#rests, JSON.stringify([token, user]));
    return rest && this.first(rest, user);
  }
}

/** Converts tracked files to the positions in a footer, and back. */

import type { KeeperState, KeptFile } from "../segments/segment-format.js";
import type { CopierContext } from "../streams/copier.js";
import type { StreamCopy } from "../streams/stream-copy.js";
import { DecodingReader } from "./decoding-reader.js";
import { decodingErrorOf } from "./file-endings.js";
import { PlainReader } from "./plain-reader.js";
import { TrackedFile } from "./tracked-file.js";

/** Returns one position for each stream. A file that has gone stays among them for a while, as the witness of a move. */
export function savedFiles(
  files: Iterable<TrackedFile>,
  isUnderReview: (copy: StreamCopy) => boolean,
): readonly KeptFile[] {
  const byStream = new Map<string, TrackedFile>();
  for (const file of files) {
    const id =
      file.copy?.stream.id ??
      (file.role.kind === "omitted" && file.role.covers !== undefined ? `${file.role.covers}-age` : undefined);
    if (id !== undefined && !byStream.get(id)?.isListed) byStream.set(id, file);
  }
  return [...byStream].map(([stream, file], index): KeptFile => {
    const { role, reader, copy, path, stat, readAtMs, isSettled } = file;
    const own = role.kind === "new" ? role.former : reader;
    const isIgnored = own?.isDecoded ?? true;
    const fingerprint = (role.kind === "new" && !isIgnored && copy?.stream.fingerprint) || file.fingerprint;
    const exactIdentity = file.isListed && file.largeInode === "exact" ? file.identity : undefined;
    const identity = file.isListed ? file.identity : "";
    const isImported = reader instanceof DecodingReader && !reader.hasUnread && reader.error === undefined;
    const isArchive = own instanceof DecodingReader && own.coding.compression !== undefined;
    return {
      position: {
        id: index + 1,
        path,
        log: copy?.stream.log ?? file.log,
        identity,
        birthtimeMs: stat.birthtimeMs,
        ...fingerprint,
        isIgnored,
        stream,
      },
      exactIdentity,
      keptBytes: copy?.keptBytes ?? 0,
      // Another mtime makes the next process compare the text.
      seen: {
        size: stat.size,
        mtimeMs: role.kind === "new" || reader?.hasUnread ? 0 : stat.mtimeMs,
        textBytes: own?.offset ?? 0,
      },
      readAtMs,
      isSettled: isSettled && file.loss === undefined,
      isUnderReview: (copy && isUnderReview(copy)) || undefined,
      archive: !isArchive ? undefined : isImported ? "imported" : own.coding.form === undefined ? "pending" : "skipped",
      covers: role.kind === "omitted" ? role.covers : undefined,
    };
  });
}

/** Returns undefined for a file that has no stream. */
export function resumedFile(
  { position, exactIdentity, keptBytes, seen, readAtMs, isSettled, archive, covers }: KeptFile,
  context: CopierContext,
): TrackedFile | undefined {
  const { stream: id, path, log, birthtimeMs, isIgnored, offset, headBytes, headCrc32, lastCrc32 } = position;
  if (isIgnored && keptBytes === 0 && covers === undefined && (archive !== "pending" || isSettled)) return undefined;
  const identity = exactIdentity ?? position.identity;
  const [device = "0", inode = "0"] = identity.split(" ");
  const [dev, ino] = [Number(device), exactIdentity === undefined ? Number(inode) : inode];
  const stat = { dev, ino, birthtimeMs, size: seen?.size ?? -1, mtimeMs: seen?.mtimeMs ?? 0, ctimeMs: 0 };
  const nowMs = context.clock.nowMs();
  // It was there before the files that the first poll finds.
  const file = new TrackedFile({ path, stat }, nowMs - 1, readAtMs, log);
  file.fingerprint = { offset, headBytes, headCrc32, lastCrc32 };
  file.isSettled = isSettled || archive === "imported";
  if (identity === "") file.missingSinceMs = nowMs;
  if (covers !== undefined) return Object.assign(file, { role: { kind: "omitted", covers } });
  // All its segments may have expired.
  const known = context.table.find(id);
  // The samples of a document or of a shorter file do not describe the stream's end, so nothing could continue the stream.
  const needsStream = isIgnored ? archive === undefined : (seen?.textBytes ?? keptBytes) < keptBytes;
  if (known === undefined && needsStream) return undefined;
  const copy =
    known ??
    context.table.open(
      { id, log, path, isGone: false, mtimeMs: stat.mtimeMs, fingerprint: isIgnored ? undefined : file.fingerprint },
      keptBytes,
    );
  // A restored segment can name another file than the positions, which are newer.
  if (file.isListed && copy.stream.origin !== undefined) copy.update({ origin: file.origin });
  if (!isIgnored) {
    const textBytes = seen?.textBytes ?? (copy.stream.fingerprint?.offset === offset ? copy.keptBytes : offset);
    if (textBytes > copy.keptBytes) copy.advance(textBytes, file.fingerprint, stat.mtimeMs || copy.stream.mtimeMs);
    file.role = { kind: "bound", reader: new PlainReader(file, copy, textBytes, context) };
    return file;
  }
  const reader = new DecodingReader(file, copy, seen?.textBytes ?? keptBytes, context);
  // Any compression will do, because this reader never decodes.
  if (archive !== undefined) reader.coding = { compression: "gzip" };
  reader.markRead();
  file.role = archive === "imported" ? { kind: "bound", reader } : { kind: "new", former: reader };
  return file;
}

/** Returns `KeeperState.unkept`. Files that were last modified before `horizonMs` have expired, or were never copied. */
export function unkeptFiles(
  files: Iterable<TrackedFile>,
  horizonMs: CopierContext["horizonMs"],
  isSkipped: (file: TrackedFile) => boolean,
): KeeperState["unkept"] {
  const isUnkept = (file: TrackedFile): boolean =>
    file.role.kind === "omitted"
      ? file.role.hasOwnLines === true
      : file.stat.mtimeMs < horizonMs((file.copy?.stream ?? file).log) || isSkipped(file);
  const unkept = [...files].flatMap((file): NonNullable<KeeperState["unkept"]> => {
    if (!file.isListed || file.stat.size === 0) return [];
    const entry = { path: file.path, mtimeMs: file.stat.mtimeMs };
    if (isUnkept(file)) return [entry];
    return decodingErrorOf(file) === undefined ? [] : [{ ...entry, isDamaged: true }];
  });
  return unkept.length === 0 ? undefined : unkept;
}

/** The files that the arguments of a command mean: paths, globs, directories, `-` for standard input. */

import { closeSync, fstatSync, openSync, readSync, type Stats, statSync } from "node:fs";
import { devNull } from "node:os";
import { join, resolve } from "node:path";
import { splitGlob } from "../../base/glob.js";
import { nameList } from "../../base/name-list.js";
import { FormatError } from "../../engine/formats/format-error.js";
import { requestFileHeads } from "../../executor/thread-program.js";
import type { Encoding } from "../../job/manifest.js";
import type { Locator, ScanRange } from "../../ports/executor.js";
import type { OpenedFile } from "../../ports/source-catalog.js";
import { readsJson } from "../asked-encoding.js";
import { type FileLook, lookAt, type SeenFile, seenFile } from "../copies/file-look.js";
import { PackedCopies } from "../copies/packed-copies.js";
import { QuietDirectories } from "../copies/quiet-directories.js";
import { findRepeatedFiles, type RepeatedFiles } from "../copies/repeated-files.js";
import { untilSettled } from "../copies/until-settled.js";
import { sampleText } from "../encodings.js";
import { HEAD_BYTES, readHeads, SAMPLE_BYTES } from "../file-heads.js";
import { asInputError, InputError, isLikeSource } from "../input-error.js";
import { refuseEncodedStdin } from "../known-bytes.js";
import { fileLocator, STDIN_LOCATOR } from "../open-reader.js";
import { openStdin, STDIN } from "../stdin-reader.js";
import { walkFiles } from "../walk-files.js";
import { inspectMembers } from "./archive-inputs.js";
import { formatOfInput, type KnownFormat } from "./input-format.js";
import { inputBehindZeros } from "./leading-zeros.js";
import { PlainInput } from "./plain-input.js";
import { SettlingInputs } from "./settling-inputs.js";
import { type FileVersion, FileVersions, versionOf, versionWith } from "./unchanged-inputs.js";

/** Of so many files the whole samples are kept, of more so much of each. */
const WHOLE_SAMPLES = 100;
const SHORT_SAMPLE_BYTES = 16 * 1024;

export interface InputFile {
  /** As it was given, or as a glob or directory gave it. */
  readonly path: string;
  /** Undefined for standard input, which ends when it ends. */
  readonly size: number | undefined;
  readonly mtimeMs: number;
  /** How its text is encoded, if it is; its size is that of the encoded bytes then. */
  readonly encoding?: Encoding;
  /** The first bytes of its text, for format detection. */
  readonly sample: Uint8Array;
  /** Whether that is all of it. */
  readonly isSampleWhole: boolean;
  /** The last bytes of a longer file. */
  readonly end?: Uint8Array | undefined;
  /** What it was when it was looked at; undefined for standard input and the null device. */
  readonly version: FileVersion | undefined;
  readonly locator: Locator;
  /** The archive that `version` describes, if the file is a member of one. */
  readonly versionPath?: string;
  /** Files beside it that are no logs. */
  readonly leftOut?: readonly string[];
  /** What to tell of it with every answer, such as that a packed copy beside it is left out. */
  readonly note?: string;
  /** Whether its sample is known to be UTF-8; false or absent where nobody has looked. */
  readonly isUtf8?: boolean;
  /** What was found out of its format; see `input-format.ts`. */
  knownFormat?: KnownFormat;
  /** To be called once its format is known: the sample is found again where somebody asks for it. */
  forgetSample?(): void;
}

/** Is told of what cannot be read; throws the error if an answer may not lack it. */
type OnUnreadable = (error: unknown, path: string) => void;

const refuse: OnUnreadable = (error) => {
  throw error;
};

const NOTHING_REPEATED: RepeatedFiles = { leftOut: new Set(), notes: new Map() };

export interface InspectionOptions {
  readonly onUnreadable?: OnUnreadable;
  /** The format that somebody asked for, if so. */
  readonly format?: string | undefined;
  /** Whether packed copies of other files stay, where each file is looked at alone. */
  readonly hasCopies?: boolean;
  /** Those that may look at the files; one if it is absent. */
  readonly threads?: number | undefined;
}

/** The files that arguments mean, as they are at one moment, and each line once. Throws {@link InputError}. */
export async function inspectInputs(
  patterns: readonly string[],
  options: InspectionOptions = {},
): Promise<readonly InputFile[]> {
  // It can be read once only.
  const stdin = patterns.includes(STDIN) ? await inspectStdin(options.format) : undefined;
  const settling = new SettlingInputs();
  return await untilSettled(async (moment) => {
    const startedMs = Date.now();
    const problems: (readonly [unknown, string])[] = [];
    const onUnreadable: OnUnreadable = (error, path) => problems.push([error, path]);
    const directories = new QuietDirectories();
    const before = await lookAtInputs(patterns, onUnreadable, directories);
    const inputs = await inspectPaths(before, stdin, { ...options, onUnreadable });
    const after = directories.areUnchanged ? before : await lookAtInputs(patterns, () => undefined);
    const unreadable = problems.map(([, path]) => path);
    if (settling.isMoving({ before, after, startedMs, inputs, unreadable }, moment)) return undefined;
    for (const [error, path] of problems) (options.onUnreadable ?? refuse)(error, path);
    return inputs;
  });
}

async function inspectPaths(
  look: FileLook,
  stdin: InputFile | undefined,
  { onUnreadable = refuse, format, hasCopies = false, threads = 1 }: InspectionOptions,
): Promise<readonly InputFile[]> {
  const inputs: InputFile[] = [];
  const areMany = format === undefined && look.size > WHOLE_SAMPLES;
  const plain = areMany ? inspectPlain(look, threads) : [];
  const headOf = (place: number): number => plain[place]?.version.headCrc32 ?? 0;
  const looking = { open: openRegularFile, copies: new PackedCopies(), wallMs: Date.now(), headOf };
  const { leftOut, notes, unfinished } = hasCopies ? NOTHING_REPEATED : await findRepeatedFiles(look, looking);
  const [left] = leftOut;
  if (unfinished !== undefined && leftOut.size === look.size) throw new InputError("cut-off", left ?? "", unfinished);
  const keptBytes = look.size > WHOLE_SAMPLES ? SHORT_SAMPLE_BYTES : SAMPLE_BYTES;
  const room = Buffer.allocUnsafeSlow(SAMPLE_BYTES);
  let place = -1;
  for (const [path, seen] of look) {
    place += 1;
    if (leftOut.has(path)) continue;
    const note = notes.get(path);
    const known = plain[place];
    if (known !== undefined) {
      inputs.push(note === undefined ? known : Object.assign(known, { note }));
      continue;
    }
    try {
      const found = path === STDIN && stdin !== undefined ? [stdin] : await inspectFile(path, seen, format, room);
      for (const input of found) {
        inputs.push(Object.assign(remembered(input, format, keptBytes), note === undefined ? {} : { note }));
      }
    } catch (error) {
      onUnreadable(error, path);
    }
  }
  return inputs;
}

/** The small files that are nothing but text, at their places in the look. */
function inspectPlain(look: FileLook, threads: number): readonly (PlainInput | undefined)[] {
  const paths = [...look.keys()];
  const listed = [...look.values()].map((seen) => (seen?.isRegular === true ? seen : undefined));
  const inputs = new Array<PlainInput | undefined>(paths.length).fill(undefined);
  const versions = new FileVersions(paths.length);
  const formats = new Map<string, KnownFormat>();
  readHeads(paths, listed, { threads, askHelper: requestFileHeads }, (place, { format, crc32, isUtf8 }) => {
    const [path, seen] = [paths[place], listed[place]];
    if (path === undefined || seen === undefined) return;
    versions.set(place, versionWith(seen, crc32, Math.min(seen.size, HEAD_BYTES)));
    const input = new PlainInput(path, versions, { place, isUtf8 });
    input.knownFormat = formats.get(format) ?? { asked: undefined, format };
    formats.set(format, input.knownFormat);
    inputs[place] = input;
  });
  return inputs;
}

function openRegularFile(path: string): number | undefined {
  try {
    return statSync(path).isFile() ? openSync(path, "r") : undefined;
  } catch {
    return undefined;
  }
}

/** Finds out the format of an input, so that it has to keep no more than so much of its sample. */
function remembered(input: InputFile, asked: string | undefined, keptBytes: number): InputFile {
  if (input.mtimeMs === 0) return input;
  try {
    formatOfInput(input, input.mtimeMs, asked);
    input.forgetSample?.();
    if (input.forgetSample !== undefined || input.sample.length <= keptBytes) return input;
    return { ...input, sample: input.sample.slice(0, keptBytes), isSampleWhole: false };
  } catch (error) {
    // Whoever plans the query comes to it again.
    if (!(error instanceof FormatError)) throw error;
    input.forgetSample?.();
    return input;
  }
}

/** A text that changes when a file is written to, rotated, added or removed. Throws {@link InputError}. */
export async function stateOfInputs(patterns: readonly string[]): Promise<string> {
  const states = [...(await lookAtInputs(patterns))].map(([path, seen]) => [
    path,
    seen?.ino,
    seen?.size,
    seen?.mtimeMs,
  ]);
  return JSON.stringify(states);
}

/** What arguments mean, in their order; a path that two of them name is read once. Throws {@link InputError}. */
async function lookAtInputs(
  patterns: readonly string[],
  onUnreadable: OnUnreadable = refuse,
  directories = new QuietDirectories(),
): Promise<FileLook> {
  const looks: FileLook[] = [];
  for (const pattern of patterns) looks.push(await lookAtInput(pattern, onUnreadable, directories));
  const [first] = looks;
  if (looks.length === 1 && first !== undefined) return first;
  const look = new Map<string, SeenFile | undefined>();
  const known = new Set<string>();
  for (const [path, seen] of looks.flatMap((one) => [...one])) {
    const identity = path === STDIN ? STDIN : resolve(path);
    if (!known.has(identity)) look.set(path, seen);
    known.add(identity);
  }
  return look;
}

async function lookAtInput(
  pattern: string,
  onUnreadable: OnUnreadable,
  directories: QuietDirectories,
): Promise<FileLook> {
  const info = pattern === STDIN ? undefined : statOrUndefined(pattern);
  const hasMany = pattern !== STDIN && (info?.isDirectory() ?? /[*?[{]/.test(pattern));
  if (hasMany) return lookAt(await expandInput(pattern, info !== undefined, onUnreadable, directories));
  directories.doubt();
  return new Map([[pattern, info && seenFile(info)]]);
}

async function expandInput(
  pattern: string,
  isDirectory: boolean,
  onUnreadable: OnUnreadable,
  directories: QuietDirectories,
): Promise<readonly string[]> {
  const filesBelow = (directory: string, glob: string, complaint: string): Promise<readonly string[]> =>
    listFiles({ pattern, directory, glob, complaint }, onUnreadable, directories);
  if (isDirectory) return await filesBelow(pattern, "**", "has no files");
  const { directory, below } = splitGlob(pattern);
  const hint = isLikeSource(pattern) ? " here; name a node with --node to ask a cluster for it" : "";
  return await filesBelow(directory, below, `matches no file${hint}`);
}

/** A directory that cannot be listed is an error: an answer must not get smaller because nobody noticed. */
async function listFiles(
  { pattern, directory, glob, complaint }: Readonly<Record<"pattern" | "directory" | "glob" | "complaint", string>>,
  onUnreadable: OnUnreadable,
  directories: QuietDirectories,
): Promise<readonly string[]> {
  const { paths, problems } = await walkFiles(directory, glob, { directories });
  if (problems.length > 0) {
    const names = nameList(problems.map(({ path, problem }) => `${join(directory, path)} (${problem})`));
    const message = `Cannot read all of "${pattern}": ${names}. Run as a user who may, or name other files.`;
    onUnreadable(new InputError("unreadable", pattern, message), join(directory, problems[0]?.path ?? ""));
  }
  if (paths.length + problems.length === 0) throw new InputError("no-match", pattern, `"${pattern}" ${complaint}.`);
  const prefix = join(directory, "-").slice(0, -1);
  // With `+`, V8 would keep an object for the sum beside the text of it.
  return paths.map((path) => [prefix, path].join(""));
}

/** Where its bytes lie, and what makes text of them. */
export const openedInput = ({ locator, encoding }: InputFile): OpenedFile =>
  encoding === undefined ? { locator } : { locator, encoding };

/** What threads read of it. */
export const scanSourceOf = (input: InputFile): OpenedFile & Pick<ScanRange, "fileName" | "start" | "end"> => ({
  fileName: input.path,
  start: 0,
  end: input.size ?? 0,
  ...openedInput(input),
});

function statOrUndefined(path: string): Stats | undefined {
  try {
    return statSync(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return undefined;
    throw asInputError(error, path);
  }
}

async function inspectStdin(format: string | undefined): Promise<InputFile> {
  const stdin = openStdin(SAMPLE_BYTES);
  refuseEncodedStdin(stdin.sample);
  if (readsJson(format)) stdin.readJsonDocuments();
  const { sample } = stdin;
  const isSampleWhole = sample.length < SAMPLE_BYTES;
  return {
    path: STDIN,
    locator: STDIN_LOCATOR,
    size: undefined,
    mtimeMs: 0,
    sample,
    isSampleWhole,
    version: undefined,
  };
}

/** The usual name of an empty file. */
const isNullDevice = (info: Stats): boolean => info.isCharacterDevice() && info.rdev === statSync(devNull).rdev;

/** Files of `/proc` have no size. One that was empty may have been written to just now. */
const hasHiddenBytes = (descriptor: number): boolean =>
  readSync(descriptor, new Uint8Array(1), 0, 1, 0) > 0 && fstatSync(descriptor).size === 0;

/** To open a pipe would wait for whoever writes to it. */
function refuseOthers(path: string, info: Stats): void {
  if (info.isFile()) return;
  const wayOut = info.isFIFO() ? `; a pipe can be read as standard input: - < ${path}` : ".";
  throw new InputError("not-a-file", path, `"${path}" is not a regular file${wayOut}`);
}

/** A sample of the file may lie in `room` until it is forgotten. */
async function inspectFile(
  path: string,
  seen: SeenFile | undefined,
  format: string | undefined,
  room: Uint8Array,
): Promise<readonly InputFile[]> {
  let descriptor: number | undefined;
  try {
    if (seen?.isRegular !== true) {
      const info = statSync(path);
      if (isNullDevice(info)) {
        return [
          {
            path,
            locator: fileLocator(path),
            size: 0,
            mtimeMs: 0,
            sample: new Uint8Array(),
            isSampleWhole: true,
            version: undefined,
          },
        ];
      }
      refuseOthers(path, info);
    }
    descriptor = openSync(path, "r");
    const opened = fstatSync(descriptor);
    const { size, mtimeMs } = opened;
    if (size === 0 && hasHiddenBytes(descriptor)) {
      const wayOut = `it can be read as standard input: - < ${path}`;
      throw new InputError("not-a-file", path, `"${path}" does not say how long it is; ${wayOut}`);
    }
    const head = room.subarray(0, readSync(descriptor, room, 0, Math.min(SAMPLE_BYTES, size), 0));
    const version = versionOf(opened, head);
    const text = await sampleText(path, descriptor, head, {
      size,
      sampleBytes: SAMPLE_BYTES,
      readsJson: readsJson(format),
    });
    if (text.isArchive) {
      return await inspectMembers({ path, descriptor, encoding: text.encoding, version }, SAMPLE_BYTES);
    }
    const { encoding } = text;
    if (encoding === undefined) {
      return [
        head[0] === 0 ? inputBehindZeros(path, descriptor, version) : new PlainInput(path, version, { sample: head }),
      ];
    }
    // What makes text of the head may have left some of it where it was.
    return [
      {
        path,
        locator: fileLocator(path),
        size,
        mtimeMs,
        version,
        encoding,
        sample: text.bytes.slice(),
        isSampleWhole: text.isWhole,
      },
    ];
  } catch (error) {
    throw asInputError(error, path);
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

/** Obtains the two files that depend on the CPU architecture: Node.js and LMDB's addon. Both are kept in `.cache/package`. */

import { createHash } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { ScriptError } from "../../command-line.js";
import { execute, inProject } from "./tools.js";

/** The architectures by their names in Node.js, with their names in Debian and in GNU target triples. */
export const ARCHITECTURES = {
  x64: { debian: "amd64", gnu: "x86_64" },
  arm64: { debian: "arm64", gnu: "aarch64" },
} as const;

export type Architecture = keyof typeof ARCHITECTURES;

export interface NativeFiles {
  readonly nodeVersion: string;
  /** Contains `bin/node`, `include` and `LICENSE`. */
  readonly nodeDirectory: string;
  readonly addon: string;
  /** The oldest supported glibc is 2.`glibcMinor`. */
  readonly glibcMinor: number;
}

interface LockedPackage {
  readonly version: string;
  readonly integrity: string;
}

/** The official builds of Node.js 24 need glibc 2.28. */
export const NODE_GLIBC_MINOR = 28;

const CACHE = inProject(".cache/package");

/** Returns the Node.js that the packages include, which it downloads once. */
export async function shippedNode(arch: Architecture): Promise<{ version: string; nodeDirectory: string }> {
  const pinned: { version: string; integrity: Record<Architecture, string> } = JSON.parse(
    readFileSync(inProject("scripts/release/package/node-runtime.json"), "utf8"),
  );
  const { version, integrity } = pinned;
  const nodeDirectory = await download(`node-linux-${arch}`, { version, integrity: integrity[arch] });
  return { version, nodeDirectory };
}

/** With `zig`, the addon is compiled for glibc 2.28. Otherwise it is the binary from npm, which needs a newer glibc. */
export async function nativeFiles(arch: Architecture, zig: string | undefined): Promise<NativeFiles> {
  const { version, nodeDirectory } = await shippedNode(arch);
  const addonPackage = `@lmdb/lmdb-linux-${arch}`;
  const lock: { packages: Record<string, LockedPackage> } = JSON.parse(
    readFileSync(inProject("package-lock.json"), "utf8"),
  );
  const locked = lock.packages[`node_modules/${addonPackage}`];
  if (locked === undefined) throw new ScriptError(`package-lock.json does not list ${addonPackage}; run npm run lock`);
  const addon =
    zig === undefined
      ? join(await download(addonPackage, locked), "node.napi.glibc.node")
      : await compileAddon(zig, arch, locked.version, nodeDirectory);
  const needed = [...readFileSync(addon, "latin1").matchAll(/\0GLIBC_2\.(\d+)/g)].map(([, minor]) => Number(minor));
  return { nodeVersion: version, nodeDirectory, addon, glibcMinor: Math.max(NODE_GLIBC_MINOR, ...needed) };
}

/** Returns a directory of the cache. If it is missing, `create` fills a scratch directory and returns the part to keep. */
async function cached(name: string, create: (scratch: string) => Promise<string>): Promise<string> {
  const directory = join(CACHE, name);
  if (existsSync(directory)) return directory;
  mkdirSync(CACHE, { recursive: true });
  const scratch = mkdtempSync(join(CACHE, "partial-"));
  try {
    renameSync(await create(scratch), directory);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
  return directory;
}

/** Downloads an npm package, verifies its checksum and extracts it. */
const download = (name: string, { version, integrity }: LockedPackage): Promise<string> =>
  cached(`${basename(name)}-${version}`, async (scratch) => {
    await execute("npm", ["pack", "--ignore-scripts", `${name}@${version}`], { cwd: scratch });
    const archive = join(scratch, readdirSync(scratch)[0] ?? "");
    const found = `sha512-${createHash("sha512").update(readFileSync(archive)).digest("base64")}`;
    if (found !== integrity) throw new ScriptError(`${name}@${version} has the checksum ${found}, not ${integrity}`);
    await execute("tar", ["--extract", "--no-same-owner", "--file", archive], { cwd: scratch });
    return join(scratch, "package");
  });

/** Uses the sources and definitions in lmdb's binding.gyp for its Node-API build. Zig links the C++ library statically. */
async function compileAddon(zig: string, arch: Architecture, version: string, nodeDirectory: string): Promise<string> {
  const directory = await cached(`lmdb-compiled-${arch}-${version}`, async (scratch) => {
    const lmdb = inProject("node_modules/lmdb");
    const [library, lz4] = ["dependencies/lmdb/libraries/liblmdb", "dependencies/lz4/lib"];
    const cppFiles = readdirSync(join(lmdb, "src")).filter((file) => file.endsWith(".cpp"));
    const includes = [library, lz4, inProject("node_modules/node-addon-api"), join(nodeDirectory, "include/node")];
    const flags = [
      ...[
        "-target",
        `${ARCHITECTURES[arch].gnu}-linux-gnu.2.${NODE_GLIBC_MINOR}`,
        "-shared",
        "-fPIC",
        "-O2",
        "-s",
        "-w",
      ],
      ...["-fvisibility=hidden", "-fno-strict-aliasing", "-D_FILE_OFFSET_BITS=64", "-DNODE_GYP_MODULE_NAME=lmdb"],
      ...["-DMDB_MAXKEYSIZE=0", "-DNAPI_DISABLE_CPP_EXCEPTIONS", "-DMDB_USE_ROBUST"],
      ...includes.map((path) => `-I${path}`),
      ...["mdb.c", "midl.c", "chacha8.c"].map((file) => join(library, file)),
      join(lz4, "lz4.c"),
      ...cppFiles.map((file) => join("src", file)),
    ];
    await execute(zig, ["c++", ...flags, "-o", join(scratch, "lmdb.node")], { cwd: lmdb });
    return scratch;
  });
  return join(directory, "lmdb.node");
}

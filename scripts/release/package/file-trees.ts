/** Lays out the files of the tarball and of the system packages. */

import { chmodSync, cpSync, mkdirSync, readdirSync, readFileSync, renameSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { type Architecture, type NativeFiles, NODE_GLIBC_MINOR } from "./native-files.js";
import { execute, inProject, put, template } from "./tools.js";

/** The build of one version for one architecture. */
export interface Target extends NativeFiles {
  readonly arch: Architecture;
  readonly version: string;
}

const PROGRAMS = ["logmr", "logmr-node"] as const;
/** Follows the path of Node.js. A `#!` line takes only one argument, so the unit passes {@link POOL_FLAG} in `NODE_OPTIONS`. */
const NODE_FLAG = { logmr: "", "logmr-node": " --max-semi-space-size=2" } as const;
const POOL_FLAG = { logmr: "", "logmr-node": " --v8-pool-size=1" } as const;
const PREFIX = "/usr/lib/logmr";

const read = (path: string): string => readFileSync(inProject(path), "utf8");

/** Copies the files of the npm package, and adds Node.js and LMDB's addon. */
function writeProduct(directory: string, { arch, version, nodeDirectory, addon }: Target): void {
  const { name, description, license, type, main, types, exports, files } = JSON.parse(read("package.json"));
  for (const path of files) {
    // A code cache only works with the version of Node.js that created it.
    cpSync(inProject(path), join(directory, path), { recursive: true, filter: (file) => !file.endsWith(".cache") });
  }
  const manifest = { name, version, description, license, type, main, types, exports };
  put(join(directory, "package.json"), `${JSON.stringify(manifest, null, 2)}\n`);
  put(join(directory, "libexec/node"), readFileSync(join(nodeDirectory, "bin/node")), 0o755);
  put(join(directory, "libexec/node.LICENSE"), readFileSync(join(nodeDirectory, "LICENSE")));
  const addonPackage = `@lmdb/lmdb-linux-${arch}`;
  const addonDirectory = join(directory, "node_modules", addonPackage);
  put(join(addonDirectory, "node.napi.glibc.node"), readFileSync(addon));
  put(join(addonDirectory, "package.json"), `${JSON.stringify({ name: addonPackage })}\n`);
  put(join(addonDirectory, "index.js"), "");
}

/** Writes a directory that runs from any location. */
export async function writePortableTree(directory: string, target: Target): Promise<void> {
  writeProduct(directory, target);
  for (const program of PROGRAMS) {
    // The client does not load LMDB.
    const glibcMinor = program === "logmr" ? NODE_GLIBC_MINOR : target.glibcMinor;
    const values = { PROGRAM: program, GLIBC_MINOR: glibcMinor, NODE_FLAG: NODE_FLAG[program] + POOL_FLAG[program] };
    put(join(directory, "bin", program), template("launcher.sh", values), 0o755);
  }
  cpSync(inProject("deploy/systemd"), join(directory, "systemd"), { recursive: true });
  put(join(directory, "LICENSE"), read("LICENSE"));
  if (process.platform === "linux" && process.arch === target.arch) {
    await execute(join(directory, "libexec/node"), [join(directory, "dist/bin/warm-up.js")]);
  }
  await normalizeModes(directory);
}

/** Writes the files of the .deb and the .rpm, with `root` standing for `/`. */
export async function writeSystemTree(root: string, target: Target): Promise<void> {
  writeProduct(join(root, PREFIX), target);
  mkdirSync(join(root, "usr/bin"));
  for (const program of PROGRAMS) {
    const script = `dist/bin/${program}.js`;
    put(join(root, PREFIX, script), read(script).replace(/^#!.*/, `#!${PREFIX}/libexec/node${NODE_FLAG[program]}`));
    symlinkSync(`../lib/logmr/${script}`, join(root, "usr/bin", program));
  }
  put(join(root, "usr/bin/logmr-join"), read("deploy/systemd/logmr-join"));
  chmodSync(join(root, "usr/bin/logmr-join"), 0o755);
  put(join(root, "etc/logmr/node.yaml"), read("deploy/systemd/logmr-node.yaml"));
  put(join(root, "usr/lib/systemd/system/logmr-node.service"), read("deploy/systemd/logmr-node.service"));
  put(join(root, "usr/lib/sysusers.d/logmr.conf"), read("deploy/systemd/logmr.sysusers"));
  const completion = await execute(process.execPath, [inProject("dist/bin/logmr.js"), "completion", "bash"]);
  put(join(root, "usr/share/bash-completion/completions/logmr"), completion);
  for (const page of readdirSync(inProject("dist/man"))) {
    put(join(root, `usr/share/man/man1/${page}.gz`), gzipSync(read(`dist/man/${page}`), { level: 9 }));
  }
  put(join(root, "usr/share/doc/logmr/changelog.gz"), gzipSync(read("CHANGELOG.md"), { level: 9 }));
  moveDocumentation(join(root, PREFIX), join(root, "usr/share/doc/logmr"));
  const thirdParties = `Third-party licenses are in ${PREFIX}/dist/LICENSES.txt and ${PREFIX}/libexec/node.LICENSE.`;
  put(join(root, "usr/share/doc/logmr/copyright"), `${thirdParties}\n\n${read("LICENSE")}`);
  await normalizeModes(root);
}

/** Moves the manual together with the targets of its relative links. */
function moveDocumentation(from: string, to: string): void {
  renameSync(join(from, "docs"), join(to, "manual"));
  // The README and the changelog link to the manual by this name.
  symlinkSync("manual", join(to, "docs"));
  for (const name of ["proto", "deploy", "CHANGELOG.md", "CONTRIBUTING.md", "README.md"]) {
    renameSync(join(from, name), join(to, name));
  }
}

/** Makes the result independent of the umask. */
const normalizeModes = (directory: string): Promise<string> => execute("chmod", ["-R", "u=rwX,go=rX", directory]);

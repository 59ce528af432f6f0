/** Builds the tarball, the .deb and the .rpm. All use gzip, because xz takes ten times as long. */

import { cpSync, readdirSync, renameSync } from "node:fs";
import { join } from "node:path";
import { type Target, writePortableTree, writeSystemTree } from "./file-trees.js";
import { ARCHITECTURES } from "./native-files.js";
import { execute, put, template } from "./tools.js";

export interface ArchiveFormat {
  /** The program that creates the archive. */
  readonly tool: string;
  /** Writes the archive to the directory `out`. `scratch` is an empty directory. */
  build(target: Target, scratch: string, out: string): Promise<void>;
}

/** A tilde makes a prerelease such as 1.0.0-rc.1 sort before its release in dpkg and rpm. */
const systemVersion = (version: string): string => version.replaceAll("-", "~");

/** Returns the flags that make root the owner of all files. The `tar` of macOS is bsdtar, which would also store extended attributes. */
async function ownerFlags(): Promise<readonly string[]> {
  const isBsd = (await execute("tar", ["--version"])).startsWith("bsdtar");
  return isBsd ? ["--uid=0", "--gid=0", "--no-xattrs", "--no-acls", "--no-fflags"] : ["--owner=0", "--group=0"];
}

async function buildTarball(target: Target, scratch: string, out: string): Promise<void> {
  const name = `logmr-${target.version}-linux-${target.arch}`;
  await writePortableTree(join(scratch, name), target);
  const paths = readdirSync(scratch, { recursive: true, encoding: "utf8" }).sort();
  put(join(scratch, "paths"), `${paths.join("\n")}\n`);
  const flags = ["--create", "--gzip", "--numeric-owner", ...(await ownerFlags()), "--no-recursion"];
  // Otherwise, macOS adds a "._" file for the metadata of each file.
  const env = { ...process.env, COPYFILE_DISABLE: "1" };
  await execute("tar", [...flags, "--file", join(out, `${name}.tar.gz`), "--files-from", "paths"], {
    cwd: scratch,
    env,
  });
}

/** The cases of each maintainer script. See chapter 6 of the Debian Policy Manual, and deploy/packages/hooks.sh. */
const DEB_SCRIPTS = {
  preinst: "upgrade) before_upgrade ;;",
  postinst: "configure | abort-upgrade) create_settings; after_install ;;",
  prerm: "remove) before_remove ;;",
  postrm: "remove) after_remove ;; purge) purge ;;",
} as const;

async function buildDeb(target: Target, scratch: string, out: string): Promise<void> {
  await writeSystemTree(scratch, target);
  renameSync(join(scratch, "etc/logmr/node.yaml"), join(scratch, "usr/lib/logmr/default-node.yaml"));
  const arch = ARCHITECTURES[target.arch].debian;
  const control = template("control", {
    VERSION: systemVersion(target.version),
    ARCH: arch,
    GLIBC_MINOR: target.glibcMinor,
    SIZE_KIB: Number.parseInt(await execute("du", ["-sk", scratch]), 10),
  });
  const sums = await execute("find", ["usr", "-type", "f", "-exec", "md5sum", "{}", "+"], { cwd: scratch });
  put(join(scratch, "DEBIAN/control"), control);
  put(join(scratch, "DEBIAN/md5sums"), sums);
  for (const [name, cases] of Object.entries(DEB_SCRIPTS)) {
    const script = `#!/bin/sh\nset -e\n${template("hooks.sh")}\ncase $1 in ${cases} esac\n`;
    put(join(scratch, "DEBIAN", name), script, 0o755);
  }
  const file = join(out, `logmr_${target.version}_${arch}.deb`);
  await execute("dpkg-deb", ["--root-owner-group", "-Zgzip", "-z6", "--build", scratch, file]);
}

async function buildRpm(target: Target, scratch: string, out: string): Promise<void> {
  const [tree, spec] = [join(scratch, "tree"), join(scratch, "logmr.spec")];
  await writeSystemTree(tree, target);
  const version = systemVersion(target.version);
  put(spec, template("logmr.spec", { VERSION: version, GLIBC_MINOR: target.glibcMinor, HOOKS: template("hooks.sh") }));
  const arch = ARCHITECTURES[target.arch].gnu;
  const macros = [`_topdir ${scratch}`, `tree ${tree}`].flatMap((macro) => ["--define", macro]);
  await execute("rpmbuild", ["-bb", "--quiet", "--target", `${arch}-linux`, ...macros, spec]);
  const built = join(scratch, "RPMS", arch, `logmr-${version}-1.${arch}.rpm`);
  cpSync(built, join(out, `logmr-${target.version}-1.${arch}.rpm`));
}

export const ARCHIVE_FORMATS = {
  tar: { tool: "tar", build: buildTarball },
  deb: { tool: "dpkg-deb", build: buildDeb },
  rpm: { tool: "rpmbuild", build: buildRpm },
} as const satisfies Record<string, ArchiveFormat>;

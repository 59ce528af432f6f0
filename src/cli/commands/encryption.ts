/** `logmr encryption`: tools for encrypted data directories. */

import { writeFileSync } from "node:fs";
import { Command } from "commander";
import { messageOf } from "../../base/message-of.js";
import { CommandError, EXIT, usageError } from "../../client/exit-codes.js";
import { decryptAuditLine } from "../../node/data-dir/audit-log.js";
import { readKeyFile } from "../../node/data-dir/key-file.js";
import { type Key, randomKey } from "../../runtime/encryption.js";
import { readNamedFile } from "../options/read-named-file.js";
import { standardOutput } from "../output/standard-streams.js";

export function encryptionCommand(): Command {
  const keygen = new Command("keygen")
    .description("write a new key for logmr-node --encryption-key-file")
    .argument("<file>", "the file to create")
    .action(writeKey);
  const auditLog = new Command("audit-log")
    .description("print encrypted audit logs as JSON lines")
    .argument("<files...>", "audit.log in a data directory, or its rotated files")
    .requiredOption("--key-file <file>", "read the node's key from this file")
    .action(printAuditLogs);
  return new Command("encryption").addCommand(keygen).addCommand(auditLog);
}

function writeKey(path: string): void {
  try {
    writeFileSync(path, `${randomKey()}\n`, { mode: 0o600, flag: "wx", flush: true });
  } catch (error) {
    const exists = (error as NodeJS.ErrnoException).code === "EEXIST";
    const problem = exists ? "it already exists, and a key is never overwritten" : messageOf(error);
    throw usageError(`cannot create ${path}: ${problem}; choose another name`);
  }
  standardOutput().write(`Wrote ${path}. Back it up, and keep it off the disk that has the data directory.\n`);
}

function printAuditLogs(paths: readonly string[], { keyFile }: { readonly keyFile: string }): void {
  const key = keyOf(keyFile);
  const failures: string[] = [];
  for (const path of paths) {
    const lines = readNamedFile(path, path).split("\n").filter(Boolean);
    const entries = lines.map((line) => decryptAuditLine(line, key)).filter((entry) => entry !== undefined);
    standardOutput().write(entries.map((entry) => `${entry}\n`).join(""));
    if (entries.length < lines.length)
      failures.push(`${lines.length - entries.length} of ${lines.length} lines of ${path}`);
  }
  if (failures.length === 0) return;
  throw new CommandError(
    EXIT.input,
    `cannot decrypt ${failures.join(", ")}: they are damaged or not encrypted, or ${keyFile} is not their key`,
  );
}

function keyOf(path: string): Key {
  try {
    return readKeyFile(path);
  } catch (error) {
    throw usageError(messageOf(error));
  }
}

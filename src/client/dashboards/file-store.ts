/** Keeps dashboards and views in a YAML file, which people and other consoles may change at any time. */

import { existsSync, mkdirSync, readFileSync, realpathSync, rmdirSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { setTimeout } from "node:timers/promises";
import { isMap, isSeq, parseDocument } from "yaml";
import { dashboardsYaml, parseDashboards, YAML_STYLE } from "../../analysis/dashboards/parse-dashboards.js";
import { canonicalJson } from "../../base/canonical-json.js";
import { digestOf } from "../../base/digest.js";
import { messageOf } from "../../base/message-of.js";
import type { Item, Saved } from "../../job/dashboard.js";
import {
  type ApplyRequest,
  actionOf,
  applyRefusal,
  type DeleteRequest,
  deleteRefusal,
  findItem,
  type ItemName,
  nameOfItem,
  type SavedRefusal,
} from "../../job/saved-changes.js";
import { replaceFile } from "../../runtime/replace-file.js";
import { CommandError, EXIT } from "../exit-codes.js";
import { patchedNode } from "./patch-yaml.js";
import type { SavedStore } from "./saved-store.js";

/** A change holds the lock for a moment, so an older lock is from a process that crashed. */
const STALE_LOCK_MS = 10_000;
const LOCK_RETRY_MS = 20;

/** The version is a digest of the content, so an edit of the file by hand counts as a change too. */
const savedOf = (item: Item): Saved => ({ ...item, version: digestOf(canonicalJson(item)).slice(0, 16) });

function refuse(refusal: SavedRefusal | undefined): void {
  if (refusal === undefined) return;
  const cause = Object.assign(new Error(refusal.message), { code: refusal.code });
  throw new CommandError(refusal.code === "not-found" ? EXIT.input : EXIT.usage, refusal.message, cause);
}

/** Reads a text file in UTF-8, or in UTF-16 as Windows tools write it. `path` may be a descriptor. */
export function readText(path: string | number): string {
  const bytes = readFileSync(path);
  return bytes.toString(bytes[0] === 0xff && bytes[1] === 0xfe ? "utf16le" : "utf8");
}

/** Without `old`, the item is new. Without `item`, the old one is deleted. */
interface Replacement {
  readonly old: Saved | undefined;
  readonly item?: Item;
}

export class FileStore implements SavedStore {
  readonly file: string;

  constructor(file: string) {
    this.file = file;
  }

  async list(): Promise<readonly Saved[]> {
    return this.#parse(this.#read());
  }

  async apply({ file, yaml, version }: ApplyRequest): ReturnType<SavedStore["apply"]> {
    const notes: string[] = [];
    const items = parseDashboards(file, yaml, { onWarning: (message) => notes.push(message) });
    return await this.#locked((text, stored) => {
      refuse(applyRefusal(stored, items, version));
      const changes = items.map((item) => ({
        saved: savedOf(item),
        action: actionOf(findItem(stored, nameOfItem(item)), item),
      }));
      const changed = items.filter((_, index) => changes[index]?.action !== "unchanged");
      if (changed.length > 0)
        this.#write(
          text,
          stored,
          changed.map((item) => ({ old: findItem(stored, nameOfItem(item)), item })),
        );
      return { changes, notes };
    });
  }

  async rename(from: DeleteRequest, item: Item): Promise<Saved> {
    return await this.#locked((text, stored) => {
      refuse(deleteRefusal(stored, from) ?? applyRefusal(stored, [item], ""));
      const old = findItem(stored, from);
      const isTaken = findItem(stored, nameOfItem(item)) !== undefined;
      this.#write(text, stored, isTaken ? [{ old }] : [{ old, item }]);
      return savedOf(item);
    });
  }

  async delete(request: DeleteRequest): ReturnType<SavedStore["delete"]> {
    return await this.#locked((text, stored) => {
      refuse(deleteRefusal(stored, request));
      this.#write(text, stored, [{ old: findItem(stored, request) }]);
      return { notes: [] };
    });
  }

  #read(): string {
    return this.#attempt("read", () => (existsSync(this.file) ? readText(this.file) : ""));
  }

  #parse(text: string): readonly Saved[] {
    return parseDashboards(this.file, text).map(savedOf);
  }

  /** A symbolic link is kept, and its target is replaced. */
  get #target(): string {
    return existsSync(this.file) ? realpathSync(this.file) : this.file;
  }

  #write(text: string, stored: readonly Saved[], replacements: readonly Replacement[]): void {
    const kept = stored.flatMap((saved) => {
      const replacement = replacements.find(({ old }) => old === saved);
      return replacement === undefined ? saved : (replacement.item ?? []);
    });
    const added = replacements.flatMap(({ old, item }) => (old === undefined && item) || []);
    const whole = dashboardsYaml([...kept, ...added]);
    // This refuses a file that has grown too large.
    const expected = canonicalJson(this.#parse(whole));
    let content = whole;
    try {
      const patched = editedInPlace(text, replacements);
      if (canonicalJson(this.#parse(patched)) === expected) content = patched;
    } catch {
      // Another item refers to an anchor in a changed one, so the file is written without its comments.
    }
    const mode = statSync(this.file, { throwIfNoEntry: false })?.mode ?? 0o600;
    this.#attempt("write", () => replaceFile(this.#target, content, mode & 0o777));
  }

  /** Runs `change` while no other logmr process changes the file. A file with a mistake is never replaced. */
  async #locked<Result>(change: (text: string, stored: readonly Saved[]) => Result): Promise<Result> {
    const lock = `${this.#target}.lock`;
    const tryLock = (): boolean => {
      mkdirSync(dirname(lock), { recursive: true, mode: 0o700 });
      // This returns a path only if it has created the directory.
      if (mkdirSync(lock, { recursive: true }) !== undefined) return true;
      const ageMs = Date.now() - (statSync(lock, { throwIfNoEntry: false })?.mtimeMs ?? Date.now());
      if (Math.abs(ageMs) > STALE_LOCK_MS) rmdirSync(lock);
      return false;
    };
    while (!this.#attempt("write", tryLock)) await setTimeout(LOCK_RETRY_MS);
    try {
      const text = this.#read();
      return change(text, this.#parse(text));
    } finally {
      rmdirSync(lock);
    }
  }

  #attempt<Result>(verb: "read" | "write", run: () => Result): Result {
    try {
      return run();
    } catch (cause) {
      const advice = "choose another file with --dashboards";
      throw new CommandError(EXIT.input, `cannot ${verb} ${this.file}: ${messageOf(cause)}; ${advice}`, cause);
    }
  }
}

/** Returns the file with its comments and its layout. */
function editedInPlace(text: string, replacements: readonly Replacement[]): string {
  const document = parseDocument(text);
  const placeOf = ({ kind, name }: ItemName): readonly [string, number] => {
    if (!isSeq(document.get(`${kind}s`))) document.set(`${kind}s`, document.createNode([]));
    const list = document.get(`${kind}s`);
    const nodes = isSeq(list) ? list.items : [];
    const index = nodes.findIndex((node) => isMap(node) && String(node.get("name")) === name);
    return [`${kind}s`, index < 0 ? nodes.length : index];
  };
  for (const { old, item } of replacements) {
    const named = old ?? item;
    if (named === undefined) continue;
    const place = placeOf(nameOfItem(named));
    if (item === undefined) document.deleteIn(place);
    else document.setIn(place, patchedNode(document, document.getIn(place), old?.definition, item.definition));
  }
  return document.toString(YAML_STYLE);
}

/** Reads a member of an archive on the keeper's thread. The inspector thread opens the archive. */

import { closeSync, openSync } from "node:fs";
import { join } from "node:path";
import { callParent } from "../../runtime/service-thread.js";
import { exactFstat, identityOf } from "../../sources/files/file-identity.js";
import { openReader } from "../../sources/reading/open-reader.js";
import type { SlowReads } from "../../sources/table/slow-reads.js";
import type { WithMember } from "./archived-streams.js";

/** The members must come from a listing of `directory`, which has checked that the query may read them. */
export const membersIn =
  (directory: string): WithMember =>
  async ({ archive, file }, use) => {
    const closers: (() => void)[] = [];
    try {
      const location = join(directory, archive);
      const descriptor = openSync(location, "r");
      closers.push(() => closeSync(descriptor));
      if (identityOf(exactFstat(descriptor)) !== file.identity) return undefined;
      const request = { descriptor, location, archive, path: file.path, wallMs: Date.now() };
      const locator = await callParent<SlowReads, "locateMember">("locateMember", request);
      if (locator === undefined) return undefined;
      const reader = openReader({ locator, scanSize: file.size, fileName: file.path });
      closers.push(() => reader.close());
      return await use((target, position) => reader.read(target, position));
    } catch {
      return undefined;
    } finally {
      for (const close of closers) close();
    }
  };

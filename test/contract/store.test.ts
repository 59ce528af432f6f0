import { openLmdbStore } from "../../src/node/adapters/lmdb/store.js";
import { MemoryStore } from "../../src/node/adapters/memory/store.js";
import { removeDirectory, temporaryDirectory } from "../support/directories.js";
import { storeContract } from "../support/store.js";

storeContract("memory", async () => ({ store: new MemoryStore(), close: async () => undefined }));

storeContract("LMDB", async () => {
  const dataDir = temporaryDirectory("store");
  const { store } = await openLmdbStore(dataDir);
  return {
    store,
    close: async () => {
      await store.close();
      removeDirectory(dataDir);
    },
  };
});

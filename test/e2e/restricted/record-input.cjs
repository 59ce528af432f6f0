/**
 * Preloaded into a node. Appends to the file `RECORD_INPUT_TO` what the node receives over gRPC after decryption, and everything that
 * it inflates or parses as JSON, which includes the messages of libp2p.
 */

const { openSync, writeSync } = require("node:fs");
const { syncBuiltinESMExports } = require("node:module");
const { Readable } = require("node:stream");
const zlib = require("node:zlib");

const file = openSync(process.env.RECORD_INPUT_TO, "a");
const [{ push }, { inflateRawSync }, { parse }] = [Readable.prototype, zlib, JSON];

function recorded(data) {
  writeSync(file, data);
  return data;
}

Readable.prototype.push = function (chunk, encoding) {
  if (chunk instanceof Uint8Array && this.constructor.name.endsWith("Http2Stream")) recorded(chunk);
  return push.call(this, chunk, encoding);
};
zlib.inflateRawSync = (...given) => recorded(inflateRawSync(...given));
JSON.parse = (text, reviver) => parse(recorded(String(text)), reviver);
syncBuiltinESMExports();

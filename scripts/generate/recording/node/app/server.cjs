/** The recorded shop. Faulty releases are text edits of these files: see `../faults.ts`. */

const express = require("express");
const { catalog } = require("./catalog.cjs");
const { checkout } = require("./checkout.cjs");
const { pool } = require("./database.cjs");
const { logger, logRequests } = require("./logger.cjs");

const app = express();
app.set("trust proxy", "loopback");
app.get("/healthz", (_request, response) => response.send("ok"));
app.use(logRequests, express.json(), catalog, checkout);
app.get("/static/app.css", (_request, response) => response.type("css").send("body { margin: 0 }"));

app.use((error, request, response, _next) => {
  logger.error("Unhandled error", { err: error, method: request.method, url: request.originalUrl });
  response.status(500).json({ error: "Internal Server Error" });
});

const server = app.listen(Number(process.env.PORT), "127.0.0.1", () => {
  logger.info("Server listening", { port: Number(process.env.PORT), version: process.env.VERSION });
});

process.once("SIGTERM", () => {
  logger.info("SIGTERM received, shutting down");
  server.close(() => pool.end().finally(() => process.exit(0)));
});

/** Import rules. `scripts/check/check-layers.ts` first verifies each rule on a canary, and then runs them. */

/** A directory may import only from the layers before its own. Directories in one layer are independent. */
const LAYERS = [
  ["base", "generated"],
  ["job"],
  ["engine", "cluster"],
  ["ports", "analysis"],
  ["runtime"],
  ["sources"],
  ["planner", "credentials"],
  ["executor", "wire"],
  ["tail", "transport"],
  ["keep"],
  ["node"],
  ["client", "charts"],
  ["report", "demo"],
  ["service"],
  ["console", "mcp"],
  ["cli"],
];

const layerRules = LAYERS.flatMap((layer, index) =>
  layer.map((directory) => ({
    name: `layer-${directory}`,
    severity: "error",
    from: { path: `^src/${directory}/` },
    to: { path: `^src/(?!(${[...LAYERS.slice(0, index).flat(), directory].join("|")})/)` },
  })),
);

/** Returns rules by which each of these subdirectories may import only those before it. */
function orderRules(name, parent, order) {
  const directories = order.split(" ");
  return directories.slice(0, -1).map((directory, index) => ({
    name: `${name}-${directory}`,
    severity: "error",
    from: { path: `^${parent}/${directory}/` },
    to: { path: `^${parent}/(${directories.slice(index + 1).join("|")})/` },
  }));
}

const IO_PACKAGES =
  "node_modules/(libp2p|@libp2p|@chainsafe|@multiformats|@grpc|@peculiar|grpc-health-check|lmdb|pino)/";

/** @type {import("dependency-cruiser").IConfiguration} */
module.exports = {
  forbidden: [
    ...layerRules,
    ...orderRules(
      "formats",
      "src/engine/formats",
      "model lines canonical steps parsing definitions inference detection doubts",
    ),
    ...orderRules(
      "sources",
      "src/sources",
      "model files decoding objects kept reading archives sampling duplicates index blocks journal local follow gaps catalog",
    ),
    {
      name: "planner-foundations",
      comment: "Finding files needs no query, and resolving columns needs no cluster. The planner combines the two.",
      severity: "error",
      from: { path: "^src/planner/(columns|finding)/" },
      to: { path: "^src/planner/", pathNot: "^src/planner/$1/" },
    },
    {
      name: "client-imports-no-node",
      comment: "Only a local job embeds a node. What both ends of a call need is in wire, transport and credentials.",
      severity: "error",
      from: { path: "^src/(client|charts|report|service|console|mcp)/", pathNot: "^src/client/local/local-job[.]ts$" },
      to: { path: "^src/node/" },
    },
    {
      name: "front-ends-import-no-report",
      comment: "Use charts, or an operation of the service.",
      severity: "error",
      from: { path: "^src/(console|mcp)/" },
      to: { path: "^src/report/" },
    },
    {
      name: "detection-names-no-format",
      comment: "Give the definition a trait or a detector. Only the entry point, which resolves --format, needs names.",
      severity: "error",
      from: { path: "^src/engine/formats/detection/", pathNot: "/detect-format[.]ts$" },
      to: { path: "^src/engine/formats/definitions/(known|templates)/" },
    },
    {
      name: "sources-building-blocks",
      comment: "These directories serve every kind of source, so they do not depend on discovery.",
      severity: "error",
      from: { path: "^src/sources/(model|files|decoding|reading|sampling)/" },
      to: { path: "^src/sources/discover[.]ts" },
    },
    {
      name: "engine-front",
      comment: "Export what you need from a file in src/engine/front. Each one loads only a part of the engine.",
      severity: "error",
      from: { path: "^src/", pathNot: "^src/engine/" },
      to: { path: "^src/engine/(?!front/|plan(-time|-ranges)?[.]ts|countries/read-mmdb[.]ts)" },
    },
    {
      name: "cores-import-no-packages",
      severity: "error",
      from: { path: "^src/(job|cluster)/" },
      to: { dependencyTypes: ["npm", "npm-dev", "npm-optional", "npm-peer"] },
    },
    {
      name: "cores-import-no-node-modules",
      severity: "error",
      from: { path: "^src/(job|cluster)/" },
      to: { dependencyTypes: ["core"] },
    },
    {
      name: "driver-imports-only-ports",
      severity: "error",
      from: { path: "^src/node/driver/" },
      to: { path: "^src/(node/adapters/|report/|cli/|engine/(?!plan))" },
    },
    {
      name: "only-adapters-do-io",
      comment: "The remote client is the other end of the gRPC adapter, and credentials need X.509.",
      severity: "error",
      from: { path: "^src/", pathNot: "^src/(node/adapters/|credentials/|wire/|transport/|client/remote/|generated/)" },
      to: { path: IO_PACKAGES },
    },
    {
      name: "src-imports-no-tests",
      severity: "error",
      from: { path: "^src/" },
      to: { path: "^(test|scripts)/" },
    },
    {
      name: "tests-import-no-scripts",
      comment: "Put what both need in test/support, and the tests of a script in scripts/test.",
      severity: "error",
      from: { path: "^test/" },
      to: { path: "^scripts/" },
    },
    {
      name: "no-cycles",
      comment:
        "Includes type-only imports. To break a cycle, move the shared type to a file that imports neither side.",
      severity: "error",
      from: { path: "^src/" },
      to: { circular: true },
    },
  ],
  options: {
    doNotFollow: { path: "node_modules" },
    exclude: { path: "^(src/engine/kernels/assembly|dist)/" },
    tsConfig: { fileName: "tsconfig.json" },
    tsPreCompilationDeps: true,
    enhancedResolveOptions: { exportsFields: ["exports"], conditionNames: ["import", "node", "default", "types"] },
  },
};

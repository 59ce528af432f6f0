/** The page and its files. They contain no data, so they are served without a token. */

import { randomBytes } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { builtFile } from "../base/package-root.js";

export interface Asset {
  readonly type: string;
  readonly content: string | Buffer;
  /** The Content Security Policy, if the asset is a document. */
  readonly policy?: string;
}

const ICON = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 16 16"><path d="M3 15V9M8 15V1M13 15V5" stroke="#3f73e0" stroke-width="3"/></svg>`;

/** Trusted Types make the browser refuse any string as HTML. The nonce is for the styles that the SQL editor adds. */
function page(): Asset {
  const nonce = randomBytes(16).toString("base64");
  const policy = [
    "default-src 'none'",
    ...["script-src", "connect-src", "img-src", "frame-src"].map((directive) => `${directive} 'self'`),
    `style-src 'self' 'nonce-${nonce}'`,
    ...["base-uri", "form-action", "frame-ancestors", "trusted-types"].map((directive) => `${directive} 'none'`),
    "require-trusted-types-for 'script'",
  ].join("; ");
  const content = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>logmr</title>
<link rel="icon" href="icon.svg">
<link rel="stylesheet" href="style.css" nonce="${nonce}">
<script type="module" src="main.js"></script>
</head>
<body><noscript>The logmr console needs JavaScript.</noscript></body>
</html>
`;
  return { type: "text/html", content, policy };
}

/**
 * Replaces itself with the report that the page sends. The sandbox has no origin, so the report can reach neither the
 * token nor the network. The report's own policy then allows only its own script.
 */
const REPORT_FRAME: Asset = {
  type: "text/html",
  policy: [
    "sandbox allow-scripts allow-downloads allow-modals",
    "default-src 'none'",
    "script-src 'unsafe-inline'",
    "style-src 'unsafe-inline'",
    "frame-ancestors 'self'",
  ].join("; "),
  content: `<!doctype html>
<html lang="en">
<title>Report</title>
<script>
onmessage = ({ source, data }) => {
  if (source !== parent || parent === window) return;
  document.open();
  document.write(data);
  document.close();
};
</script>
</html>
`,
};

/** Reads the built files, and returns the function that finds the asset at a path. */
export function loadAssets(): (path: string) => Asset | undefined {
  const assets = new Map<string, Asset>([
    ["/icon.svg", { type: "image/svg+xml", content: ICON }],
    ["/report-frame", REPORT_FRAME],
  ]);
  for (const name of readdirSync(builtFile("console"))) {
    const type = name.endsWith(".css") ? "text/css" : "text/javascript";
    assets.set(`/${name}`, { type, content: readFileSync(builtFile(`console/${name}`)) });
  }
  return (path) => (path === "/" ? page() : assets.get(path));
}

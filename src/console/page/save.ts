import { guardCsv } from "./guard-csv.js";

/** Makes the browser download `content` as a file. */
export async function save(name: string, content: Blob): Promise<void> {
  const safe = name.endsWith(".csv") ? new Blob([guardCsv(await content.text())], { type: content.type }) : content;
  const link = Object.assign(document.createElement("a"), { href: URL.createObjectURL(safe), download: name });
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}

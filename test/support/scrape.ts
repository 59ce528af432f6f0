/** Reads Prometheus's text format. */

/** Returns the values by series, such as `requests_total{status="200"}`, of the metrics whose names start with `prefix`. */
export const samplesOf = (text: string, prefix: string): Record<string, number> =>
  Object.fromEntries(
    text
      .split("\n")
      .filter((line) => line.startsWith(prefix))
      .map((line) => [line.slice(0, line.lastIndexOf(" ")), Number(line.slice(line.lastIndexOf(" ")))]),
  );

/** Scrapes `HOST:PORT` without TLS. */
export const scrape = async (address: string, prefix: string): Promise<Record<string, number>> =>
  samplesOf(await (await fetch(`http://${address}/metrics`)).text(), prefix);

export const totalOf = (samples: Readonly<Record<string, number>>): number =>
  Object.values(samples).reduce((sum, value) => sum + value, 0);

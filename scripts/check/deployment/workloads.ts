/** The workloads whose logs come and go in the Kubernetes check. Each `image` needs a shell with seq, sed and sleep. */

/** Seven bursts of 12 MB, each of which exceeds the kubelet's default file size. The kubelet retains five files. */
const BURSTS = { count: 7, lines: 12_000, pauseSeconds: 15 } as const;
export const CHATTY_LINES = BURSTS.count * BURSTS.lines + 1;
export const JOB_ERRORS = 5;

const line = (level: string, message: string, n: string): string =>
  `{\\"level\\":\\"${level}\\",\\"msg\\":\\"${message}\\",\\"n\\":${n}}`;

function podSpec(image: string, script: string, container: object = {}) {
  const containers = [{ name: "app", image, command: ["sh", "-c", script], ...container }];
  return { terminationGracePeriodSeconds: 1, containers };
}

/** Writes the numbers from 1 to {@link CHATTY_LINES} in the field `n`. */
export function chattyPod(image: string): object {
  const { count, lines, pauseSeconds } = BURSTS;
  const burst = `seq $((i * ${lines} - ${lines - 1})) $((i * ${lines})) | sed "s|.*|${line("info", "x".repeat(950), "&")}|"`;
  const last = `echo "${line("info", "done", String(CHATTY_LINES))}"`;
  const script = `for i in $(seq ${count}); do ${burst}; sleep ${pauseSeconds}; done; ${last}; sleep 86400`;
  return { apiVersion: "v1", kind: "Pod", metadata: { name: "chatty" }, spec: podSpec(image, script) };
}

/** Each pod writes a numbered line per second. With `hasErrors`, every second one is an error. */
export function service(image: string, name: string, tier: string, hasErrors: boolean): object {
  const [ok, failed] = [line("info", "request served", "$n"), line("error", "upstream timed out", "$n")];
  const write = hasErrors ? `if [ $((n % 2)) = 0 ]; then echo "${failed}"; else echo "${ok}"; fi` : `echo "${ok}"`;
  const spec = podSpec(image, `n=0; while true; do n=$((n + 1)); ${write}; sleep 1; done`);
  return {
    ...{ apiVersion: "apps/v1", kind: "Deployment", metadata: { name } },
    spec: {
      replicas: 2,
      selector: { matchLabels: { app: name } },
      template: { metadata: { labels: { app: name, tier } }, spec },
    },
  };
}

/** Fails at once, and is then deleted. */
export function failingJob(image: string): object {
  const script = `seq ${JOB_ERRORS} | sed "s|.*|${line("error", "migration failed", "&")}|"; exit 1`;
  const template = {
    metadata: { labels: { tier: "batch" } },
    spec: { ...podSpec(image, script), restartPolicy: "Never" },
  };
  return {
    ...{ apiVersion: "batch/v1", kind: "Job", metadata: { name: "migrate" } },
    spec: { backoffLimit: 0, ttlSecondsAfterFinished: 0, template },
  };
}

/** An idle pod that the scheduler must place on `host`. `cpu` is a Kubernetes quantity. */
export function greedyPod(image: string, host: string, cpu: string): object {
  const spec = podSpec(image, "sleep 86400", { resources: { requests: { cpu } } });
  return {
    ...{ apiVersion: "v1", kind: "Pod", metadata: { name: "greedy" } },
    spec: { ...spec, nodeSelector: { "kubernetes.io/hostname": host } },
  };
}

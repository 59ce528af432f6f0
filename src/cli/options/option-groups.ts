/** The headings under which `--help` and the command reference list options. */
export const GROUP = {
  input: "Input options:",
  output: "Output options:",
  local: "Options for local files:",
  cluster: "Cluster options:",
} as const;

/** Names the service that wrote a record: by a field, by its pod or container, by its directory, or by the name of its log. */

import { getOrCreate } from "../../base/get-or-create.js";
import { groupBy, groupsOf } from "../../base/group-by.js";
import { sqlName, sqlString } from "../../base/sql-text.js";
import { fieldTerm, literalRegex } from "../../engine/front/search.js";
import { parsePodPath, workloadOfName } from "../../job/pods.js";
import type { Value } from "../../job/result.js";
import { KINDS_OF_LOG, type LogFile, type Machine, machineOf, stemOf } from "../series/dimensions.js";
import { textOf } from "../series/timeline.js";

/** Where a record was written. */
export interface Writer extends LogFile {
  readonly service: string;
  /** As in the finding `node`. */
  readonly machine: string | null;
  /** Whether a field of the record names the service. */
  readonly isDeclared: boolean;
}

/** The number or letter that distinguishes replicas, as in `web-2` or `edge-b`. */
const REPLICA = /(?:[-_.]?\d+)+$|[-_][a-z]$/;
/** The part of a file's name that distinguishes the logs of one instance, as in `app-2.access`. */
const STREAM = /[-_.](?:access|error|err|out|stdout|stderr|slow)(?=$|[-_.]\d)/;
/** Names that say nothing about the program that writes a log. */
const GENERIC = new RegExp(`^(?:${KINDS_OF_LOG.join("|")}|logs?|var|out|stdout|stderr|[\\d_.-]*)$`);

export class Services {
  /** Three columns, which {@link writerOf} reads. */
  readonly sql: string;
  readonly #field: string | undefined;
  readonly #files: readonly LogFile[];
  readonly #machine: Machine | undefined;
  readonly #roles = new Map<string, string>();
  /** The directories and sources that all paths have. */
  readonly #common: ReadonlySet<string>;
  /** Whether a machine runs several services, instead of being one. */
  readonly #namesLogs: boolean;
  /** The services of Docker's containers, by path. */
  readonly #containers: ReadonlyMap<string, string | undefined>;
  readonly #names = new Map<string, string>();
  #instances: ReadonlyMap<string, string> | undefined;
  /** Whether the directories are those of the programs on one machine, as in /var/log. */
  readonly #isOneMachine: boolean;

  /** `field` is the column that names the service, if there is one. */
  constructor(files: readonly LogFile[], field: string | undefined) {
    this.sql = `_file, _node, ${field === undefined ? "''" : `CAST(${sqlName(field)} AS VARCHAR)`}`;
    this.#field = field;
    this.#files = files;
    this.#containers = new Map(files.map(({ path, container }) => [path, container?.service]));
    this.#machine = machineOf(files);
    const parents = files.map(({ path }) => parentsOf(path));
    this.#common = new Set(parents[0]?.filter((name) => parents.every((other) => other.includes(name))));
    const machines = new Set(files.map((file) => this.#machineOf(file) ?? ""));
    const workloads = groupBy(machines, workloadOfName);
    for (const [role, replicas] of groupBy(workloads, ([name]) => name.replace(REPLICA, ""))) {
      for (const [name, own] of replicas)
        for (const one of own) this.#roles.set(one, replicas.length > 1 ? role : name);
    }
    const logs = groupsOf(files, (file) => this.#logOf(file));
    const shared = logs.filter((own) => 2 * new Set(own.map((file) => this.#machineOf(file))).size > machines.size);
    this.#namesLogs = (files.some(({ node }) => node !== null) ? logs : shared).length > 1;
    const local = files.filter(({ node, path }) => node === null && parsePodPath(path) === undefined);
    const namesakes = groupsOf(local, ({ path }) => stemOf(path));
    this.#isOneMachine =
      local.length === files.length &&
      this.#machine?.isFile === false &&
      new Set(this.#roles.values()).size === machines.size &&
      namesakes.every((own) => own.every((file) => this.#machineOf(file) === this.#machineOf(own[0])));
  }

  /** Returns a writer for each file. */
  writers(): readonly Writer[] {
    return this.#files.map(({ path, node }) => this.writerOf([path, node]));
  }

  /** Returns the name of the replica that writes a file, or undefined if its service has only one. */
  instanceOf({ node, path }: LogFile): string | undefined {
    this.#instances ??= new Map(
      groupsOf(this.#files, (file) => this.nameOf(file)).flatMap((own) => this.#instancesOf(own)),
    );
    return this.#instances.get(`${node} ${path}`);
  }

  /** A file with several services may have been collected from several machines. */
  sharesClock(one: Writer, other: Writer): boolean {
    return one.path !== other.path && (this.#isOneMachine || (one.machine !== null && one.machine === other.machine));
  }

  /** Whether two records are from different machines. Unnumbered files and directories may be those of programs instead. */
  areApart(one: Writer, other: Writer): boolean {
    const areMachines = [one, other].every(({ node, machine }) => node !== null || REPLICA.test(machine ?? ""));
    return one.machine !== other.machine && (areMachines || (!this.#isOneMachine && this.#machine?.isFile === false));
  }

  /** Takes a row that starts with the columns of {@link sql}. */
  writerOf([path, node, declared]: readonly Value[]): Writer {
    const file = { path: String(path), node: textOf(node) || null };
    const service = textOf(declared) || this.nameOf(file);
    return { ...file, service, machine: this.#machineOf(file), isDeclared: Boolean(declared) };
  }

  /** Returns the service of the records in a file that do not name theirs. */
  nameOf(file: LogFile): string {
    const key = `${file.node} ${file.path}`;
    return getOrCreate(this.#names, key, () => this.#containers.get(file.path) ?? this.#inferName(file));
  }

  /** Returns the name that a machine shares with its replicas. */
  roleOf(machine: string | null): string | undefined {
    return this.#roles.get(machine ?? "");
  }

  isRoleOfAll(name: string): boolean {
    return [...this.#roles.values()].every((role) => role === name);
  }

  /** Returns a SQL condition for the records of a writer's service. */
  conditionOf(writer: Writer): string {
    if (writer.isDeclared) return `CAST(${sqlName(this.#field ?? "")} AS VARCHAR) = ${sqlString(writer.service)}`;
    const files = this.#filesOf(writer);
    const list = (values: readonly string[]): string => [...new Set(values)].map(sqlString).join(", ");
    const nodes = list(files.flatMap(({ node }) => node ?? []));
    return `_file IN (${list(files.map(({ path }) => path))})${nodes && ` AND _node IN (${nodes})`}`;
  }

  /** Returns a writer's service as a field and a value, with the search for its records. */
  describe(writer: Writer): Readonly<Record<"field" | "value" | "search", string>> {
    const { service: value, machine, isDeclared, path } = writer;
    if (isDeclared && this.#field !== undefined)
      return { field: this.#field, value, search: fieldTerm(this.#field, value) };
    if (this.#containers.get(path) !== undefined)
      return { field: "service", value, search: fieldTerm("_workload", value) };
    const isMachine = this.#files.every(
      (file) => (this.#machineOf(file) === machine) === (this.nameOf(file) === value),
    );
    if (isMachine && machine !== null && this.#machine !== undefined && this.roleOf(machine) === value)
      return { field: "node", value: machine, search: this.#machine.search(machine) };
    const column = writer.node === null || path.includes(value) ? "_file" : "_node";
    return { field: "service", value, search: `${column}:/(^|[\\/:_])${literalRegex(value)}([^A-Za-z]|$)/` };
  }

  #filesOf({ service }: Writer): readonly LogFile[] {
    return this.#files.filter((file) => this.nameOf(file) === service);
  }

  /** Takes the files of one service. Its replicas differ in their pod, container or machine, or in a number in their path. */
  #instancesOf(files: readonly LogFile[]): readonly (readonly [string, string])[] {
    const numbered = (name: string | undefined): string | undefined =>
      name !== undefined && REPLICA.test(name) && /^[a-z]/i.test(name) ? name : undefined;
    const namings: readonly ((file: LogFile) => string | null | undefined)[] = [
      ({ path, container }) => parsePodPath(path)?.pod ?? container?.name,
      (file) => file.node ?? (this.#machine?.isFile ? undefined : this.#machineOf(file)),
      ({ path }) => numbered(parentsOf(path).at(-1)),
      ({ path }) => numbered(stemOf(path).replace(STREAM, "")),
    ];
    const nameOf = namings.find((naming) => new Set(files.flatMap((file) => naming(file) ?? [])).size > 1);
    return files.flatMap((file) => {
      const name = nameOf?.(file);
      return name ? [[`${file.node} ${file.path}`, name] as const] : [];
    });
  }

  #inferName(file: LogFile): string {
    const pod = parsePodPath(file.path)?.pod;
    if (pod !== undefined) return workloadOfName(pod);
    const log = this.#logOf(file);
    return this.#namesLogs && !GENERIC.test(log) ? log : this.roleOf(this.#machineOf(file)) || log;
  }

  #machineOf({ node, path }: LogFile): string | null {
    return node ?? this.#machine?.nameOf(path) ?? null;
  }

  /** The innermost directory or source that is particular to a file, or else the name of the file. */
  #logOf(file: LogFile): string {
    const machine = this.#machineOf(file);
    const own = parentsOf(file.path).findLast(
      (name) => name !== machine && !this.#common.has(name) && !GENERIC.test(name),
    );
    // The logs of a numbered instance belong to one service.
    const [stem, instance] = [stemOf(file.path), stemOf(file.path).replace(STREAM, "")];
    return workloadOfName(own ?? (REPLICA.test(instance) ? instance : stem));
  }
}

const parentsOf = (path: string): readonly string[] => path.split(/[/:]/).slice(0, -1);

import type { FieldTest } from "./parse-search.js";

export interface SearchScope {
  /** Whether the logs are sources of a cluster, so that `node:` and `zone:` refer to its members. */
  readonly hasNodes: boolean;
  /** For local files, the SQL for the name that `logmr why` gives to a record's machine. Undefined if there is none. */
  readonly machine?: string | undefined;
  /** Whether any log is JSON, logfmt or CSV. The columns of other formats have no arrays. */
  readonly hasStructuredLog?: boolean | undefined;
  /** Whether any log is wrapped by a container runtime. If undefined, the first query finds out. */
  readonly hasContainerText?: boolean | undefined;
  /** Whether any log has message templates. If undefined, the first query finds out. */
  readonly hasTemplates?: boolean | undefined;
  /** Whether any log may have headers or comments, which an empty search must not match. */
  readonly hasHeaders?: boolean | undefined;
  /** Whether any log has its own field `node`. If undefined, the first query finds out. */
  readonly hasNodeField?: boolean | undefined;
  /** Whether all logs are known to have the same format, and so all of the `columns`. */
  readonly hasOneFormat?: boolean | undefined;
  /** Names that are known to be columns, and so are not fields inside text. */
  readonly columns?: ReadonlySet<string> | undefined;
}

/** Many logs have a field of this name. In the others it means `_zone`, or text where that is NULL. */
export const ZONE = "zone";
/** Without backticks, this name means the machine that wrote a record. */
export const NODE = "node";

export const isNodeTest = ({ name, isQuoted }: FieldTest): boolean => name === NODE && !isQuoted;

/** Whether a field can be an array, or be inside one. */
export const mayHaveElements = (name: string, { hasStructuredLog, columns }: SearchScope): boolean =>
  !/^_(?:raw|file|node|zone|time|level|message|pattern|offset)$/i.test(name) &&
  (hasStructuredLog !== false || columns?.has(name) !== true);

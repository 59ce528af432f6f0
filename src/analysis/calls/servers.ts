/** The databases, caches and brokers that applications call, and how to recognize them in their logs and in those of callers. */

export interface Server {
  readonly name: string;
  readonly kind: "sql" | "document" | "cache" | "broker";
  readonly ports: readonly number[];
  /** Matches the name of its service, and of its drivers. */
  readonly names: RegExp;
  /** Matches an error that only the server or one of its drivers produces. */
  readonly errors: RegExp;
  /** Matches the line with which it starts. */
  readonly banner?: RegExp;
}

/** Any SQL server, for an error of a layer above the driver. */
export const SQL_SERVER: Server = {
  name: "database",
  kind: "sql",
  ports: [],
  names: /\b(?:db|database|jdbc|hikari\w*|sequelize\w*|knex|prisma\w*|gorm)\b|database\/sql/i,
  errors:
    /SQLSTATE|SQL\w*Exception|PDOException|JDBC\w*Exception|HikariPool|QueuePool limit|django\.db\.utils\.|ActiveRecord::(?:Statement|Connection|Lock|Deadlock|Database|NoDatabase|Query)|Sequel::Database|Sequelize(?:Connection|Database)|driver: bad connection/,
};

/** The first match counts. */
export const SERVERS: readonly Server[] = [
  {
    name: "postgresql",
    kind: "sql",
    ports: [5432, 6432],
    names: /postgre|pgbouncer|pgsql|psycopg|asyncpg|\bpgx?\b/i,
    errors:
      /psycopg\d?\.|asyncpg\.|PSQLException|\bPG::|Npgsql\.|\bpq: |\bpg_\w+\(\)|connection to server (?:at|on socket) |canceling statement due|remaining connection slots|too many clients already|password authentication failed|terminating connection due|the database system is |(?:relation|column) \S+ does not exist|permission denied for (?:table|relation)/,
    banner: /database system is ready|starting PostgreSQL/,
  },
  {
    name: "mysql",
    kind: "sql",
    ports: [3306],
    names: /mysql|maria|percona/i,
    errors:
      /\bER_[A-Z_]{4,}|PROTOCOL_CONNECTION_LOST|Mysql2::|Trilogy::|pymysql\.|MySQLdb\.|com\.mysql\.|org\.mariadb\.|MySqlException|mysqli|\bError \d{4} \(\w{5}\)|SQLSTATE\[\w+\] \[[12]\d{3}\]|(?:MySQL|MariaDB) server|Communications link failure|Access denied for user|command denied to user|Lock wait timeout|Deadlock found when|Unknown column '|Table '\S+' doesn't exist|Too many connections|max_(?:user_connections|statement_time)|Connection lost: The server closed/,
    banner: /(?:mysqld|mariadbd)\S*: ready for connections/,
  },
  {
    name: "sqlserver",
    kind: "sql",
    ports: [1433],
    names: /mssql|sql-?server/i,
    errors: /SqlClient\.SqlException|SQLServerException|\bmssql: /,
  },
  { name: "oracle", kind: "sql", ports: [1521], names: /oracle/i, errors: /\bORA-\d{5}/ },
  {
    name: "mongodb",
    kind: "document",
    ports: [27017],
    names: /mongo/i,
    errors:
      /Mongo\w*(?:Error|Exception)|Mongo::(?:Error|Auth)|MongoDB\\+Driver|pymongo\.errors|com\.mongodb\.\w+Exception|server selection (?:error|timeout)|No suitable servers found|\bE11000 /,
    banner: /Waiting for connections/,
  },
  {
    name: "elasticsearch",
    kind: "document",
    ports: [9200],
    names: /(?:elastic|open)search/i,
    errors: /(?:Elasticsearch|OpenSearch)\w*Exception|cluster_block_exception|es_rejected_execution/,
  },
  {
    name: "cassandra",
    kind: "document",
    ports: [9042],
    names: /cassandra|scylla|gocql/i,
    errors: /NoHostAvailable|NoNodeAvailableException|AllNodesFailedException/,
  },
  {
    name: "redis",
    kind: "cache",
    ports: [6379],
    names: /redis(?!t|p|c[or])|valkey|keydb|jedis|lettuce/i,
    errors:
      /(?:redis|valkey)\.exceptions\.|(?:Redis|Jedis)\w*(?:Exception|Error)|Redis(?:Client)?::\w*Error|Predis\\|\bredis: |ReplyError|MaxRetriesPerRequestError|command not allowed when used memory|\b(?:NOAUTH|WRONGPASS|MISCONF|NOPERM|NOREPLICAS|CLUSTERDOWN) |READONLY You can|LOADING Redis|max number of clients reached/,
    banner: /Ready to accept connections/,
  },
  {
    name: "memcached",
    kind: "cache",
    ports: [11211],
    names: /memcache|dalli|memjs|pylibmc/i,
    errors:
      /Memcached?\w*(?:Exception|Error)|Memcached?::|Dalli::|\bmemcache: |\bSERVER_ERROR |SERVER HAS FAILED|SERVER IS MARKED DEAD/,
  },
  {
    name: "rabbitmq",
    kind: "broker",
    ports: [5672],
    names: /rabbit|\bamqps?\b|\bpika\b/i,
    errors: /(?:AMQP|Amqp)\w*(?:Error|Exception)|pika\.exceptions|Bunny::|ACCESS_REFUSED|CONNECTION_FORCED/,
  },
  {
    name: "kafka",
    kind: "broker",
    ports: [9092],
    names: /kafka/i,
    errors: /kafka\.(?:common\.)?errors\.|KafkaJS\w*Error|Broker may not be available/,
  },
  SQL_SERVER,
];

/** Names that only say what kind of server a service is. */
const KIND_NAMES: Readonly<Record<Server["kind"], RegExp>> = {
  sql: /^(?:db|database)\b/i,
  document: /^(?:db|database)\b/i,
  cache: /^cache$/i,
  broker: /^(?:broker|mq)$/i,
};

/** Whether a service may be this server, given its name and the lines with which it started. */
export function isServer(server: Server, service: string, startLines: readonly string[]): boolean {
  if (server === SQL_SERVER)
    return SERVERS.some((one) => one !== server && one.kind === "sql" && isServer(one, service, startLines));
  const hasBanner = startLines.some((line) => server.banner?.test(line));
  return hasBanner || server.names.test(service) || KIND_NAMES[server.kind].test(service);
}

export const isProxyName = (service: string): boolean =>
  /nginx|haproxy|^apache2?$|httpd$|caddy|traefik|envoy|varnish|^(?:proxy|lb|ingress)$/i.test(service);

/** Sample lines from application logs, with their expected fields. */

import type { SampleLines } from "./sample-lines.js";

export const APPLICATION_SAMPLES: readonly SampleLines[] = [
  {
    format: "tracing",
    lines: ["2026-03-02T10:15:30.123456Z  INFO shop::stock: 17 items loaded"],
    first: { time: "2026-03-02T10:15:30.123456Z", level: "INFO", logger: "shop::stock", message: "17 items loaded" },
  },
  {
    format: "jboss",
    lines: ["2026-03-02 10:15:30,123 INFO  [org.jboss.as] (MSC service thread 1-6) WFLYSRV0025: started in 4711ms"],
    first: {
      time: "2026-03-02T10:15:30.123000Z",
      level: "INFO",
      logger: "org.jboss.as",
      thread: "MSC service thread 1-6",
      message: "WFLYSRV0025: started in 4711ms",
    },
  },
  {
    format: "log4j-plain",
    lines: ["2026-03-02 10:15:30,123 INFO  CartController:42 - cart 17 saved"],
    first: {
      time: "2026-03-02T10:15:30.123000Z",
      level: "INFO",
      thread: null,
      logger: "CartController:42",
      message: "cart 17 saved",
    },
  },
  {
    format: "hadoop",
    lines: ["2026-03-02 10:15:30,123 INFO org.apache.hadoop.hdfs.server.namenode.NameNode: createNameNode []"],
    first: {
      time: "2026-03-02T10:15:30.123000Z",
      level: "INFO",
      thread: null,
      logger: "org.apache.hadoop.hdfs.server.namenode.NameNode",
      message: "createNameNode []",
    },
  },
  {
    format: "spark",
    lines: ["26/03/02 10:15:30 INFO SparkContext: Running Spark version 3.5.1"],
    first: {
      time: "2026-03-02T10:15:30.000000Z",
      level: "INFO",
      logger: "SparkContext",
      message: "Running Spark version 3.5.1",
    },
  },
  {
    format: "hdfs",
    lines: ["260302 101530 148 INFO dfs.DataNode$PacketResponder: PacketResponder 1 for block blk_38 terminating"],
    first: {
      time: "2026-03-02T10:15:30.000000Z",
      thread: "148",
      level: "INFO",
      logger: "dfs.DataNode$PacketResponder",
      message: "PacketResponder 1 for block blk_38 terminating",
    },
  },
  {
    format: "tomcat",
    lines: [
      "02-Mar-2026 10:15:30.123 INFO [main] org.apache.catalina.startup.Catalina.start Server startup in [1234] milliseconds",
    ],
    first: {
      time: "2026-03-02T10:15:30.123000Z",
      level: "INFO",
      thread: "main",
      logger: "org.apache.catalina.startup.Catalina.start",
      message: "Server startup in [1234] milliseconds",
    },
  },
  {
    format: "jul",
    lines: ["Mar 02, 2026 10:15:30 AM org.apache.catalina.startup.Catalina start"],
    first: { time: "2026-03-02T10:15:30.000000Z", level: null, message: "org.apache.catalina.startup.Catalina start" },
  },
  {
    format: "cassandra",
    lines: ["INFO  [main] 2026-03-02 10:15:30,123 StorageService.java:653 - Cassandra version: 4.1.3"],
    first: {
      level: "INFO",
      thread: "main",
      time: "2026-03-02T10:15:30.123000Z",
      logger: "StorageService.java:653",
      message: "Cassandra version: 4.1.3",
    },
  },
  {
    format: "dropwizard",
    lines: ["INFO  [2026-03-02 10:15:30,123] org.eclipse.jetty.server.Server: Started @1234ms"],
    first: {
      level: "INFO",
      time: "2026-03-02T10:15:30.123000Z",
      logger: "org.eclipse.jetty.server.Server",
      message: "Started @1234ms",
    },
  },
  {
    format: "java-console",
    lines: ["10:15:30.123 [main] INFO  com.example.Shop - started"],
    first: { clock: "10:15:30.123", thread: "main", level: "INFO", logger: "com.example.Shop", message: "started" },
  },
  {
    format: "python-short",
    lines: ["2026-03-02 10:15:30,123 - INFO - 17 items loaded"],
    first: { time: "2026-03-02T10:15:30.123000Z", level: "INFO", message: "17 items loaded" },
  },
  {
    format: "python-basic",
    lines: ["INFO:shop.stock:17 items loaded"],
    first: { level: "INFO", logger: "shop.stock", message: "17 items loaded" },
  },
  {
    format: "uvicorn",
    lines: ["INFO:     Started server process [4711]"],
    first: { level: "INFO", message: "Started server process [4711]" },
  },
  {
    format: "flask",
    lines: ["[2026-03-02 10:15:30,123] ERROR in app: Exception on /pay [POST]"],
    first: { time: "2026-03-02T10:15:30.123000Z", level: "ERROR", logger: "app", message: "Exception on /pay [POST]" },
  },
  {
    format: "gunicorn",
    lines: ["[2026-03-02 10:15:30 +0000] [4711] [INFO] Listening at: http://127.0.0.1:8000 (4711)"],
    first: {
      time: "2026-03-02T10:15:30.000000Z",
      pid: "4711",
      level: "INFO",
      message: "Listening at: http://127.0.0.1:8000 (4711)",
    },
  },
  {
    format: "celery",
    lines: ["[2026-03-02 10:15:30,123: INFO/MainProcess] Connected to redis://localhost:6379//"],
    first: {
      time: "2026-03-02T10:15:30.123000Z",
      level: "INFO",
      process: "MainProcess",
      message: "Connected to redis://localhost:6379//",
    },
  },
  {
    format: "airflow",
    lines: ["[2026-03-02T10:15:30.123+0000] {taskinstance.py:1157} INFO - Dependencies all met"],
    first: {
      time: "2026-03-02T10:15:30.123000Z",
      source: "taskinstance.py:1157",
      level: "INFO",
      message: "Dependencies all met",
    },
  },
  {
    format: "loguru",
    lines: ["2026-03-02 10:15:30.123 | INFO     | shop.stock:load:17 - 17 items loaded"],
    first: {
      time: "2026-03-02T10:15:30.123000Z",
      level: "INFO",
      logger: "shop.stock:load:17",
      message: "17 items loaded",
    },
  },
  {
    format: "scrapy",
    lines: ["2026-03-02 10:15:30 [scrapy.core.engine] INFO: Spider opened"],
    first: {
      time: "2026-03-02T10:15:30.000000Z",
      logger: "scrapy.core.engine",
      level: "INFO",
      message: "Spider opened",
    },
  },
  {
    format: "odoo",
    lines: ["2026-03-02 10:15:30,123 4711 INFO shop odoo.modules.loading: loading 1 modules..."],
    first: {
      time: "2026-03-02T10:15:30.123000Z",
      pid: "4711",
      level: "INFO",
      database: "shop",
      logger: "odoo.modules.loading",
      message: "loading 1 modules...",
    },
  },
  {
    format: "openstack",
    lines: [
      '2026-03-02 10:15:30.123 4711 INFO nova.osapi_compute.wsgi.server [req-38101a0b - - -] 192.0.2.7 "GET /v2/servers HTTP/1.1" status: 200',
    ],
    first: {
      time: "2026-03-02T10:15:30.123000Z",
      pid: "4711",
      level: "INFO",
      logger: "nova.osapi_compute.wsgi.server",
      request_id: "req-38101a0b - - -",
      message: '192.0.2.7 "GET /v2/servers HTTP/1.1" status: 200',
    },
  },
  {
    format: "serilog",
    lines: ["2026-03-02 10:15:30.123 +01:00 [INF] Now listening on: http://localhost:5000"],
    first: { time: "2026-03-02T09:15:30.123000Z", level: "INF", message: "Now listening on: http://localhost:5000" },
  },
  {
    format: "serilog-console",
    lines: ["[10:15:30 INF] Now listening on: http://localhost:5000"],
    first: { clock: "10:15:30", level: "INF", message: "Now listening on: http://localhost:5000" },
  },
  {
    format: "nlog",
    lines: ["2026-03-02 10:15:30.1234|INFO|Shop.Stock|17 items loaded"],
    first: { time: "2026-03-02T10:15:30.123400Z", level: "INFO", logger: "Shop.Stock", message: "17 items loaded" },
  },
  {
    format: "dotnet",
    lines: ["info: Microsoft.Hosting.Lifetime[14]"],
    first: { level: "info", logger: "Microsoft.Hosting.Lifetime", event_id: "14", message: null },
  },
  {
    format: "ruby",
    lines: ['I, [2026-03-02T10:15:30.123456 #4711]  INFO -- : Started GET "/" for 192.0.2.7'],
    first: {
      time: "2026-03-02T10:15:30.123456Z",
      pid: "4711",
      level: "INFO",
      logger: "",
      message: 'Started GET "/" for 192.0.2.7',
    },
  },
  {
    format: "monolog",
    lines: ["[2026-03-02 10:15:30] production.ERROR: payment 17 refused"],
    first: { time: "2026-03-02T10:15:30.000000Z", logger: "production", level: "ERROR", message: "payment 17 refused" },
  },
  {
    format: "php-error",
    lines: ["[02-Mar-2026 10:15:30 UTC] PHP Warning:  Undefined variable $cart in /srv/shop/cart.php on line 12"],
    first: {
      time: "2026-03-02T10:15:30.000000Z",
      level: "Warning",
      message: "Undefined variable $cart in /srv/shop/cart.php on line 12",
    },
  },
  {
    format: "php-error-local",
    lines: ["[02-Mar-2026 10:15:30 Africa/Abidjan] PHP Notice:  no cart"],
    first: { time: "2026-03-02T10:15:30.000000Z", level: "Notice", message: "no cart" },
  },
  {
    format: "django",
    lines: ["[2026-03-02 10:15:30,123] WARNING django.request: Not Found: /cart"],
    first: {
      time: "2026-03-02T10:15:30.123000Z",
      level: "WARNING",
      logger: "django.request",
      message: "Not Found: /cart",
    },
  },
  {
    format: "python-brackets",
    lines: ["[2026-03-02 10:15:30,123] [INFO] [shop.stock] 17 items loaded"],
    first: { time: "2026-03-02T10:15:30.123000Z", level: "INFO", logger: "shop.stock", message: "17 items loaded" },
  },
  {
    format: "hclog",
    lines: ["2026-03-02T10:15:30.123Z [INFO]  expiration: revoked lease: lease_id=auth/token/17"],
    first: {
      time: "2026-03-02T10:15:30.123000Z",
      level: "INFO",
      logger: "expiration",
      message: "revoked lease: lease_id=auth/token/17",
    },
  },
  {
    format: "kafka",
    lines: ["[2026-03-02 10:15:30,123] INFO [KafkaServer id=1] started (kafka.server.KafkaServer)"],
    first: {
      time: "2026-03-02T10:15:30.123000Z",
      level: "INFO",
      message: "[KafkaServer id=1] started (kafka.server.KafkaServer)",
    },
  },
  {
    format: "go",
    lines: ["2026/03/02 10:15:30 listening on :8080"],
    first: { time: "2026-03-02T10:15:30.000000Z", level: null, message: "listening on :8080" },
  },
];

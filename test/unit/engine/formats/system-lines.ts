/** Sample lines from database and system logs, with their expected fields. */

import type { SampleLines } from "./sample-lines.js";

export const SYSTEM_SAMPLES: readonly SampleLines[] = [
  {
    format: "postgresql",
    lines: ['2026-03-02 10:15:30.123 UTC [4711] ada@shop ERROR:  relation "carts" does not exist at character 15'],
    first: {
      time: "2026-03-02T10:15:30.123000Z",
      pid: "4711",
      session: "ada@shop",
      level: "ERROR",
      message: 'relation "carts" does not exist at character 15',
    },
  },
  {
    format: "postgresql-rds",
    lines: ["2026-03-02 10:15:30 UTC:192.0.2.7(50022):ada@shop:[4711]:ERROR:  division by zero"],
    first: {
      time: "2026-03-02T10:15:30.000000Z",
      client: "192.0.2.7(50022)",
      session: "ada@shop",
      pid: "4711",
      level: "ERROR",
      message: "division by zero",
    },
  },
  {
    format: "mysql",
    lines: [
      "2026-03-02T10:15:30.123456Z 8 [Warning] [MY-010055] [Server] IP address '192.0.2.7' could not be resolved",
    ],
    first: {
      time: "2026-03-02T10:15:30.123456Z",
      thread: "8",
      level: "Warning",
      code: "MY-010055",
      subsystem: "Server",
      message: "IP address '192.0.2.7' could not be resolved",
    },
  },
  {
    format: "mariadb",
    lines: ["2026-03-02 10:15:30 0 [Note] InnoDB: Buffer pool(s) load completed"],
    first: {
      time: "2026-03-02T10:15:30.000000Z",
      thread: "0",
      level: "Note",
      message: "InnoDB: Buffer pool(s) load completed",
    },
  },
  {
    format: "mysql5",
    lines: ["260302 10:15:30 [Note] Event Scheduler: Loaded 0 events"],
    first: { time: "2026-03-02T10:15:30.000000Z", level: "Note", message: "Event Scheduler: Loaded 0 events" },
  },
  {
    format: "mongodb",
    lines: ["2026-03-02T10:15:30.123+0000 I NETWORK  [conn17] end connection 192.0.2.7:50022"],
    first: {
      time: "2026-03-02T10:15:30.123000Z",
      component: "NETWORK",
      thread: "conn17",
      level: "INFO",
      message: "end connection 192.0.2.7:50022",
    },
  },
  {
    format: "redis",
    lines: ["4711:M 02 Mar 2026 10:15:30.123 * Ready to accept connections"],
    first: {
      pid: "4711",
      role: "M",
      time: "2026-03-02T10:15:30.123000Z",
      level: "notice",
      message: "Ready to accept connections",
    },
  },
  {
    format: "rabbitmq",
    lines: ["2026-03-02 10:15:30.123456+00:00 [info] <0.229.0> accepting AMQP connection"],
    first: {
      time: "2026-03-02T10:15:30.123456Z",
      level: "info",
      process: "0.229.0",
      message: "accepting AMQP connection",
    },
  },
  {
    format: "erlang",
    lines: ["=ERROR REPORT==== 2-Mar-2026::10:15:30 === queue is gone"],
    first: { time: "2026-03-02T10:15:30.000000Z", level: "ERROR", message: " queue is gone" },
  },
  {
    format: "elasticsearch",
    lines: ["[2026-03-02T10:15:30,123][INFO ][o.e.n.Node               ] [node-1] started"],
    first: {
      time: "2026-03-02T10:15:30.123000Z",
      level: "INFO",
      logger: "o.e.n.Node",
      node: "node-1",
      message: "started",
    },
  },
  {
    format: "clickhouse",
    lines: ["2026.03.02 10:15:30.123456 [ 4711 ] {} <Information> Application: Ready for connections."],
    first: {
      time: "2026-03-02T10:15:30.123456Z",
      thread: "4711",
      query_id: "",
      level: "Information",
      logger: "Application",
      message: "Ready for connections.",
    },
  },
  {
    format: "glog",
    lines: ["E20260302 10:15:30.123456  4711 server.cc:42] cannot open the socket"],
    first: {
      time: "2026-03-02T10:15:30.123456Z",
      thread: "4711",
      source: "server.cc:42",
      level: "ERROR",
      message: "cannot open the socket",
    },
  },
  {
    format: "dmesg",
    lines: ["[    1.234567] usb 1-1: new high-speed USB device number 2 using xhci_hcd"],
    first: { uptime: 1.234567, message: "usb 1-1: new high-speed USB device number 2 using xhci_hcd" },
  },
  {
    format: "dmesg-t",
    lines: ["[Mon Mar  2 10:15:30 2026] usb 1-1: new high-speed USB device number 2 using xhci_hcd"],
    first: {
      time: "2026-03-02T10:15:30.000000Z",
      message: "usb 1-1: new high-speed USB device number 2 using xhci_hcd",
    },
  },
  {
    format: "logread",
    lines: ["Mon Mar  2 10:15:30 2026 daemon.err dnsmasq[4711]: failed to send packet"],
    first: {
      time: "2026-03-02T10:15:30.000000Z",
      facility: "daemon",
      level: "err",
      app: "dnsmasq",
      pid: "4711",
      message: "failed to send packet",
    },
  },
  {
    format: "cbs",
    lines: ["2026-03-02 10:15:30, Info                  CBS    Loaded Servicing Stack v10.0.19041.1"],
    first: {
      time: "2026-03-02T10:15:30.000000Z",
      level: "Info",
      component: "CBS",
      message: "Loaded Servicing Stack v10.0.19041.1",
    },
  },
  {
    format: "fail2ban",
    lines: ["2026-03-02 10:15:30,123 fail2ban.actions        [4711]: NOTICE  [sshd] Ban 192.0.2.7"],
    first: {
      time: "2026-03-02T10:15:30.123000Z",
      logger: "fail2ban.actions",
      pid: "4711",
      level: "NOTICE",
      jail: "sshd",
      message: "Ban 192.0.2.7",
    },
  },
  {
    format: "timed",
    lines: ["2026-03-02T10:15:30.123Z (agent) INFO Synced node info"],
    first: { time: "2026-03-02T10:15:30.123000Z", level: "INFO", message: "(agent) INFO Synced node info" },
  },
  {
    format: "klog:2026-03",
    lines: ["E0302 10:15:30.123456       1 pod_workers.go:190] cannot sync pod 17"],
    first: {
      time: "2026-03-02T10:15:30.123456Z",
      thread: "1",
      source: "pod_workers.go:190",
      level: "ERROR",
      message: "cannot sync pod 17",
    },
  },
  {
    format: "cockroach",
    lines: ["W260302 10:15:30.123456 24 gossip/gossip.go:1518  [n1] no connections"],
    first: { time: "2026-03-02T10:15:30.123456Z", level: "WARNING", thread: "24", message: "[n1] no connections" },
  },
  { format: "npm", lines: ["17 verbose cwd /srv/shop"], first: { level: "verbose", message: "cwd /srv/shop" } },
  {
    format: "logcat:2026-03",
    lines: ["03-02 10:15:30.123  1702  2395 W WindowManager: No window to hide"],
    first: {
      time: "2026-03-02T10:15:30.123000Z",
      pid: "1702",
      thread: "2395",
      logger: "WindowManager",
      level: "WARNING",
      message: "No window to hide",
    },
  },
  {
    format: "redis2:2026-03",
    lines: ["[4711] 02 Mar 10:15:30.123 - Accepted 192.0.2.7:4167"],
    first: { pid: "4711", time: "2026-03-02T10:15:30.123000Z", level: "verbose", message: "Accepted 192.0.2.7:4167" },
  },
  {
    format: "redis3:2026-03",
    lines: ["4711:M 02 Mar 10:15:30.123 * The server is now ready to accept connections on port 6379"],
    first: {
      pid: "4711",
      role: "M",
      time: "2026-03-02T10:15:30.123000Z",
      level: "notice",
      message: "The server is now ready to accept connections on port 6379",
    },
  },
];

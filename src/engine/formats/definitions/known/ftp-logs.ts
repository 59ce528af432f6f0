/** Transfer logs of ProFTPD, vsftpd, wu-ftpd and Pure-FTPd. */

import { CLIENT_WITHOUT_PORT, type Format, fieldsNamed } from "../../model/format.js";
import { integer, word } from "../request-log.js";

/** See xferlog(5). Spaces in file names are logged as `_`. */
export const XFERLOG: Format = {
  name: "xferlog",
  description: "FTP transfer log; direction is i for incoming, o for outgoing, d for deleted",
  sample: "Mon Mar  2 10:15:30 2026 3 192.0.2.7 15000 /pub/april.csv b _ o r ada ftp 0 * c",
  required: [
    { kind: "time", layout: "ctime", field: "time" },
    { kind: "literal", text: " " },
    word("seconds"),
    word("remote_addr"),
    integer("bytes"),
    word("path"),
  ],
  optional: [
    ...[word("transfer_type"), word(null), word("direction"), word(null), word("remote_user")],
    ...[word(null), word(null), word(null)],
    { kind: "until", delimiter: " ", mayEnd: true, field: "completion" },
  ],
  derivations: [
    CLIENT_WITHOUT_PORT,
    { kind: "convert", from: "seconds", field: "request_time", conversion: { type: "f64" }, isRequired: true },
  ],
  fields: fieldsNamed(
    ...["time", "remote_addr", "remote_user", "path", "bytes", "request_time", "direction", "transfer_type"],
    "completion",
  ),
};

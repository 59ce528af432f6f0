/** The words and keys that introduce a client or a user. Case, `_`, `-` and `.` are ignored. */

import { lazy } from "../../../base/lazy.js";
import { WORD } from "../../kernels/kernel-constants.js";

export { WORD } from "../../kernels/kernel-constants.js";

/** Keys whose value is the client, best first. */
export const CLIENT_KEYS =
  "client_addr client_ip client_address remote_addr remote_ip remote_address source_ip src_ip src_addr source_address " +
  "sourceIPAddress callerIpAddress peer_addr peer_address peer_ip rhost rip remote_host client_host id_orig_h";

/** Keys whose value may be the client, or something other than an address. */
export const VAGUE_CLIENT_KEYS = "client remote peer src ip ip_address ip_addr";

/** Keys whose value is the user, best first. */
export const USER_KEYS =
  "remote_user user user_name usr usr_name TargetUserName auth_user sasl_username suser acct user_login " +
  "userPrincipalName account_name user_email user_id";

const AFTER_NAME =
  "from logged logs signed authenticated connected disconnected not has was is does doesn did failed successfully on at by with via";

const WORDS: Readonly<Record<keyof typeof WORD, string>> = {
  client: `${CLIENT_KEYS} client remote peer src`,
  origin: "from by ip ip_address ip_addr source",
  target:
    "on to at via server server_ip server_addr upstream backend target dst dst_ip dest dest_ip destination local local_ip local_addr " +
    "laddr lip gateway gw relay proxy nameserver dns mask netmask broadcast interface dial http https " +
    "version ver v release build firmware kernel listen listening listener bind binding bound",
  neutral: "address addr host ip ip_address ipv4 ipv6 tcp udp af_inet af_inet6 is",
  topic:
    "listen listening listener bind binding bound serving version upgrade upgraded upgrading update updated updating installed installing starting",
  user: USER_KEYS,
  account: "account login ruser logname identity principal set_id",
  beforeUser: "for by from as of to unknown such authenticated deleted created added removed locked",
  rejected: "invalid illegal authenticating",
  signIn:
    "password publickey none pam keyboard-interactive hostbased gssapi-with-mic failure failures login logout authentication authenticated in su",
  preposition: "for as",
  afterName: AFTER_NAME,
  ordinary:
    `${AFTER_NAME} a an the this that these all any each every no and or but if of in to for as are were be been had have can cannot could ` +
    "may must should will would already also still now only who which when while because without after before it its you your " +
    "unknown invalid illegal null nil none undefined empty new old current given found exists added tried denied bad backend sent made got known user users name names id ids uid " +
    "agent input data space mode level land account accounts profile profiles group groups role roles list table record records entry " +
    "request requests login logon logout lookup password passwords credentials token key keys session sessions settings preferences " +
    "config service services manager slice runtime target unit interface directory home file files database cache count limit quota " +
    "error errors failure info details type code script process thread time timeout access activity action event events query search " +
    "sync update create delete import export check auth email address context content object model store base defined feedback " +
    "namespace permissions rights policy status state signup upload page api job task host client server command consent review " +
    "value amd64 arm64 armhf i386 ppc64el riscv64 s390x",
  command: "tty pwd cmd command",
  placeholder: "unauthenticated null nil undefined",
  attribute: "name",
};

/** The starts of messages in which only the position marks the user. */
const BEFORE_USER = [
  // vsftpd
  String.raw`\[pid \d+\] (?:\[|FTP command: Client "[^"]*", "USER )`,
  // ProFTPD
  String.raw`(?:\S+ \(\S+\)(?::| -) )?USER `,
  // Mosquitto
  "New client connected [^']*'",
  // PostgreSQL
  '(?:DETAIL:)? *[Rr]ole "',
  // Samba
  String.raw` *Auth: \[[^\]]*\] user \[[^\]]*\]\\\[`,
  // rsync
  String.raw`(?:\[\d+\] )?auth failed on module [^)]*\) for `,
  // su
  String.raw`(?:FAILED SU )?\(to [\w.-]+\) `,
];

/** Patterns for the start of a message, whose group is the user. */
export const USER_PATTERNS = [
  String.raw`(?:${BEFORE_USER.join("|")})([^\s"':,\]]+)`,
  // A name with spaces in sshd
  String.raw`(?:Failed \S+ for i|I)nvalid user (\S[^\n]*) from [\da-f]*[.:]`,
  // `ada@host` in rsync and Pure-FTPd
  String.raw`(?:(?:\[\d+\] )?rsync (?:on|to) \S+ from |\()([\w.-]+)@\S+(?: \(|\) \[)`,
];

/** A name in quotes, as in `Authentication request for "ada"`. Each further word delays every query, which must build its DFA. */
export const QUOTED_USER = String.raw`[^\n]*?(?:uthentication|ogin|ogon|ign-in) (?:request|attempt) for ["']([^"'/\n]+)["']`;

const plainWord = (word: string): string =>
  word.replace(/[_.-]/g, "").replace(/[A-Z]+/g, (upper) => upper.toLowerCase());

/** Node.js names the server after these codes, as in `connect ECONNREFUSED 192.0.2.9:5432`. */
const ERROR_CODES = "econnrefused econnreset etimedout ehostunreach ehostdown enetunreach eaddrinuse eaddrnotavail";

/** The bits of {@link WORD} by {@link plainWord}. */
export const actorWords = lazy((): ReadonlyMap<string, number> => {
  const roles = new Map<string, number>();
  for (const role of Object.keys(WORD) as (keyof typeof WORD)[]) {
    for (const word of WORDS[role].split(" ").map(plainWord)) roles.set(word, (roles.get(word) ?? 0) | WORD[role]);
  }
  for (const code of ERROR_CODES.split(" ")) roles.set(code, WORD.target);
  return roles;
});

/** Returns the bits of {@link WORD} for a word as it is written. */
export const rolesOf = (word: string): number => actorWords().get(plainWord(word)) ?? 0;

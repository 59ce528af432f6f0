/** Hints for the flags of grep and journalctl that logmr lacks. */

/** The flags, and what to do instead. */
const HINTS: readonly (readonly [flags: string, hint: string])[] = [
  ["-r -R --recursive", "omit it, because directories are always searched recursively"],
  ["-H --with-filename", "write --fields file,raw --output raw"],
  ["--no-filename", "omit it, because a pipe gets only the original lines"],
  [
    "--line-number",
    "write --fields offset,raw --output raw, because records have byte offsets instead of line numbers",
  ],
  ["-b --byte-offset --boot", 'for offsets, write --fields offset,raw; for this boot, --since "$(uptime -s)"'],
  ["-m --max-count", "write -n COUNT for the newest matches, or pipe to head for the oldest"],
  ["-P -G --perl-regexp --basic-regexp", "write -E, whose syntax is RE2"],
  ["-x --line-regexp", "write -E '^TEXT$'"],
  ["--only-matching", "write logmr query \"SELECT regexp_extract(_raw, 'REGEX') WHERE _raw ~ 'REGEX'\""],
  ["-q --silent", "test the output of -c, because the exit code is 0 even without a match"],
  ["-s --no-messages", "write --quiet"],
  ["-L --files-without-match", "compare the output of -l with the list of files"],
  ["-a -I -z --text --no-pager --line-buffered", "omit it, because it is not needed"],
  ["--color --colour", "omit it, because matches are highlighted on a terminal"],
  ["--include", "name the files with a glob, such as 'logs/**/*.log'"],
  ["--exclude --exclude-dir", "add a term such as -_file:*debug* to the search"],
  ["--regexp -g --grep", "write -E REGEX, or -e TEXT"],
  ["-u --unit", "name the unit as the input, such as journal:nginx"],
  ["-p --priority", "add a term such as level:>=error to the search"],
  ["-t --identifier", "add a term such as SYSLOG_IDENTIFIER:sshd to the search"],
  ["-k --dmesg", "add the term _TRANSPORT:kernel to the search"],
  ["-S", "write --since"],
  ["-U", "write --until"],
  ["--reverse", "pipe the output to tac"],
];

/** Returns the advice for a flag such as `--include=*.log`, or undefined if it is not a common one. */
export const foreignFlagHint = (flag: string): string | undefined =>
  HINTS.find(([flags]) => flags.split(" ").includes(flag.replace(/=.*/s, "")))?.[1];

/** Short flags as users of grep combine them, such as `-ci`, `-iA3` or `-m1`. */
const COMBINED_FLAGS =
  /^-(?!(?:nil|cli|win|wifi)$)(?!.*([a-zA-Z]).*\1)[ciflvwrnEFHPR]{1,4}(?:[mnABC]\d*)?$|^-(?:i?o[EP]|i?[EP]o|m\d+)$/;

/** The long names of the flags that mean something else in logmr. */
const IN_GREP: Readonly<Record<string, string>> = { "-n": "--line-number", "-o": "--only-matching" };

/** Returns the advice for a negated term that looks like several flags, or undefined for any other. */
export function combinedFlagsHint(word: string): string | undefined {
  if (!COMBINED_FLAGS.test(word)) return undefined;
  const flags = (word.slice(1).match(/\D\d*/g) ?? []).map((flag) => `-${flag}`);
  const hintOf = (flag: string): string | undefined => foreignFlagHint(IN_GREP[flag] ?? flag.slice(0, 2));
  const own = flags.filter((flag) => hintOf(flag) === undefined);
  // The advice for -o is a whole command, which replaces the other flags.
  const foreign = flags.includes("-o") ? ["-o"] : flags.filter((flag) => !own.includes(flag));
  const advice = [
    ...(own.length === 0 || flags.includes("-o") ? [] : [`for flags, write ${own.join(" ")}`]),
    ...foreign.map((flag) => `for grep's ${flag}, ${hintOf(flag)}`),
  ];
  const reason = flags.length > 1 ? ", because flags do not combine" : "";
  return `${word} excludes the word "${word.slice(1)}"${reason}; ${advice.join("; ")}`;
}

/** Returns the advice if `-n` or `-o` is used as in grep, where they take no value. */
export function misusedFlagHint(wordAfter: (flag: string) => string): string | undefined {
  if (/^-?[^\d-]/.test(wordAfter("-n")))
    return `-n takes the number of matches to print; for their positions, ${foreignFlagHint("--line-number")}`;
  if (/^-[A-Za-z]$/.test(wordAfter("-o")))
    return `-o takes the name of an output file; for only the matching text, ${foreignFlagHint("--only-matching")}`;
  return undefined;
}

# shellcheck shell=bash
# Runs the steps of .ci/run, and ends the output with their times and failures. A CI service may keep only the last 12 kB.
: "${tools:?}"
logs=$tools/logs
mkdir "$logs"
touch "$logs/times" "$logs/failed"
excerpt_bytes=9000
# A glob of files that `finish` deletes.
leftovers=
failure_pattern='^ *FAIL |MISSED$'

# Usage: step NAME COMMAND...   Exits if the command fails, or if a concurrent step has failed.
# Do not call it in a condition, where bash ignores `set -e`.
step() {
  local name=$1 started=$SECONDS status outcome=passed
  shift
  [ ! -s "$logs/failed" ] || exit 1
  : >"$logs/$name.log"
  # With a pipe instead of the file, a process that a test leaves running would keep the step from ending.
  (trap - INT; "$@") >>"$logs/$name.log" 2>&1 &
  local job=$!
  tail --lines=+1 --follow --sleep-interval=0.2 --pid=$job "$logs/$name.log" &
  local printing=$!
  wait $job && status=0 || status=$?
  wait $printing || true
  [ $status = 0 ] || { outcome="FAILED with exit code $status"; echo "$name" >>"$logs/failed"; }
  echo "Stage $name $outcome in $((SECONDS - started)) s." | tee --append "$logs/times" >&2
  [ $status = 0 ] || exit $status
}

# Usage: excerpt NAME BYTES   Prints the lines that name failures, and the end of the output without passed tests and statistics.
excerpt() {
  local text=$logs/$1.txt
  sed -E 's/\x1b\[[0-9;]*[A-Za-z]//g; s/(⎯|─)+/-/g; s/ {3,}/  /g' "$logs/$1.log" |
    grep -avE '^ *(✓|↓|$)|^ *[0-9.]+ s  .*\.test\.ts$|^The slowest files|^cache .*: last, peak' | cut -b 1-400 >"$text"
  grep -aE --after-context=1 --no-group-separator "$failure_pattern" "$text" | head --bytes=$(($2 / 3))
  printf '\n[...]\n'
  tail --lines=100 "$text" | tail --bytes=$(($2 * 2 / 3))
}

finish() {
  local status=$? name failed
  set +e
  wait
  mapfile -t failed <"$logs/failed"
  {
    for name in "${failed[@]}"; do
      printf '\n===== Output of the failed stage %s =====\n' "$name"
      excerpt "$name" $((excerpt_bytes / ${#failed[@]}))
    done
    echo
    cat "$logs/times"
    for name in "${failed[@]}"; do grep -aE --max-count=3 "$failure_pattern" "$logs/$name.txt" | cut -b 1-200; done
    if [ $status = 0 ]; then echo "Passed in $SECONDS s."; else echo "FAILED after $SECONDS s: ${failed[*]:-.ci/run}"; fi
  } >&2
  rm -rf "$tools" $leftovers
  exit $status
}

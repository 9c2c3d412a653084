#!/bin/sh
# Keeps a key registered for as long as ./is-healthy.sh succeeds, with nothing but curl. If a request fails, the script prints the error,
# and retries in the next iteration of its loop. The first line below names a member, and the line after it has the other settings.
#
# When the key disappears, this script does what "raft-server register" and the Java client do:
# - If its own session has ended, it opens a new session, and writes the key again.
# - If another registration had taken the key over, it writes the key again, unless someone else has recreated the key. That also holds
#   if someone deleted the key meanwhile, because such a delete looks the same as a Java client that cancels its registration.
# - After any other delete, it warns, and waits for its next session. It does the same if the history was compacted and it knows of
#   no other registration. With on_delete=put-back, it writes the key again after every delete.
raft=${raft:-http://127.0.0.1:8001}
key=services/orders/1 value=10.0.0.7:8080 on_delete=leave session= seen= state=new
ask() { answer=$(curl -fsS -m 4 -o /dev/null -D - -w '%{http_code}' "$@") || :; status=${answer##*[!0-9]}; [ "$status" = 200 ]; }
header() { echo "$answer" | grep -i "^$1:" | tr -dc 0-9; }
put() { ask -X PUT --data-raw "$value" "$@" "$raft/v1/kv/$key?session=$session" && seen=$(header ETag) state=listed; }
keep() {
  [ -z "$session" ] || ask -X PUT "$raft/v1/sessions/$session" || { [ "$status" = 410 ] && session= state=new; } || return
  [ -n "$session" ] || session=$(curl -fsS -m 4 -X POST "$raft/v1/sessions?client=orders-1" | grep -o '[0-9][0-9]*') || return
  case $state in new) put; return;; deleted) return;; esac
  ask "$raft/v1/kv/$key" && seen=$(header Store-Revision)
  [ "$status" = 404 ] || return
  [ "$on_delete" = leave ] || { put -H 'If-None-Match: *'; return; }
  # The key is gone. Its last value shows whether another registration had it.
  events=$(curl -s -m 1 "$raft/v1/watch?prefix=$key&from=$((seen + 1))")
  events=$(echo "$events" | grep -F -e "\"$key\"" -e problem:compacted) || return
  last=$(echo "$events" | sed -n '/"value":"/s/.*"revision":\([0-9]*\).*/\1/p' | tail -n 1)
  ask "$raft/v1/kv/$key?revision=${last:-$seen}" || [ "$status" = 410 ] || return
  case $(header Key-Session) in
    '' | "$session") state=deleted; echo "$key was removed, and is not registered again while its session lasts" >&2;;
    *) put -H 'If-None-Match: *';;
  esac
}
trap '[ -z "$session" ] || ask -X DELETE "$raft/v1/sessions/$session"' EXIT
trap 'exit 1' HUP INT TERM
while ./is-healthy.sh; do keep || :; sleep 3; done

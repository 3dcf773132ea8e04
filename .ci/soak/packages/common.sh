# shellcheck shell=bash
# Read by the trials, which .ci/soak/package-check runs in a container.
set -Eeuo pipefail
trap 'echo "FAILED in line $LINENO: $BASH_COMMAND"' ERR
[ -d /packages ] || { echo "this trial changes the system: run .ci/soak/package-check" >&2; exit 1; }

await() { # await COMMAND...
  local until=$((SECONDS + 120))
  until "$@" >/dev/null 2>&1; do
    [ $SECONDS -lt $until ] || return
    sleep 0.1
  done
}

uses_class_cache() { # uses_class_cache COMMAND...: with this option, Java refuses to start without it
  DOTKV_JAVA_OPTS=-XX:AOTMode=on "$@" version >/dev/null
}

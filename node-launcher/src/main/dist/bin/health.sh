# Answers "dotkv health" for a node on this machine without starting Java: sends GET /health to the node's port,
# which answers it in plain HTTP also when it otherwise requires TLS. Read by bin/dotkv.

# health_without_java OPTION...: 0 the node serves, 4 it does not, 10 when this is a case for Java.
health_without_java() {
  local endpoint=${DOTKV_ENDPOINT:-localhost:3001} timeout=3s host port seconds
  endpoint=${endpoint%%,*}
  while [ $# -gt 0 ]; do
    case $1 in
      -e | --endpoint) endpoint=${2-} && shift ;;
      --endpoint=*) endpoint=${1#*=} ;;
      -t | --timeout) timeout=${2-} && shift ;;
      --timeout=*) timeout=${1#*=} ;;
      *) return 10 ;;
    esac
    shift || return 10
  done
  host=${endpoint%:*}
  port=${endpoint##*:}
  host=${host#[}
  host=${host%]}
  # Only to this machine: a connection elsewhere may hang for longer than bash can be told to wait.
  case $host in
    localhost | 127.* | ::1) ;;
    *) return 10 ;;
  esac
  case $port in "" | *[!0-9]*) return 10 ;; esac
  case $timeout in
    *[!0-9ms]* | "" | [ms]*) return 10 ;;
    *ms) printf -v seconds '%d.%03d' $((10#${timeout%ms} / 1000)) $((10#${timeout%ms} % 1000)) ;;
    *s) seconds=${timeout%s} ;;
    *) return 10 ;;
  esac
  # In a shell of its own, since a connection that fails may end the shell.
  (health_call) 2>/dev/null
  case $? in
    0) echo "$endpoint: SERVING" ;;
    2) echo "$endpoint: NOT_SERVING" && return 4 ;;
    3) echo "dotkv: $endpoint did not answer within $timeout." >&2 && return 4 ;;
    10) return 10 ;;
    *) echo "dotkv: $endpoint cannot be reached: nothing listens there." >&2 && return 4 ;;
  esac
}

# 0 SERVING, 2 NOT_SERVING, 3 no answer in time, 10 any other answer, else no connection.
health_call() {
  local line
  exec 3<>"/dev/tcp/$host/$port" || exit 1
  trap '' PIPE
  printf 'GET /health HTTP/1.0\r\n\r\n' >&3 || exit 10
  while :; do
    # A status above 128 is a timeout.
    IFS= read -r -t "$seconds" -u 3 line || exit $(($? > 128 ? 3 : 10))
    case $line in
      SERVING) exit 0 ;;
      NOT_SERVING) exit 2 ;;
    esac
  done
}

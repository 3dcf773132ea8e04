# Sizes Java's heap for a node. MemoryPlan divides the rest by the same rules. Read by bin/dotkv.

# Sets "total" to the memory of the container, or without one of the machine, in MiB; and "contained" if it is a container's.
find_memory() {
  local word value file own=
  total=4096
  contained=
  if [ -r /proc/meminfo ]; then
    while read -r word value _; do
      if [ "$word" = MemTotal: ]; then total=$((value / 1024)); fi
    done </proc/meminfo
  fi
  if [ -r /proc/self/cgroup ]; then
    while IFS=: read -r _ word value; do
      case $word in
        *memory*) own=${value%/} ;;
        '') own=${own:-${value%/}} ;;
      esac
    done </proc/self/cgroup
  fi
  for file in "/sys/fs/cgroup$own/memory.max" /sys/fs/cgroup/memory.max \
    "/sys/fs/cgroup/memory$own/memory.limit_in_bytes" /sys/fs/cgroup/memory/memory.limit_in_bytes; do
    if [ -r "$file" ] && read -r value <"$file"; then
      case $value in
        # No limit is a word, or a number that is larger than any memory.
        '' | *[!0-9]* | ????????????????*) ;;
        *)
          if [ $((value >> 20)) -lt "$total" ]; then
            total=$((value >> 20))
            contained=yes
          fi
          ;;
      esac
    fi
  done
}

# note WORD: takes the next argument of a node. The last --memory-mib, --max-value-bytes and --engine win.
note() {
  case $1 in
    @[!@]*)
      note_file "${1#@}"
      return
      ;;
  esac
  case $previous in
    --memory-mib | --memory-mib=) memory=$1 ;;
    --max-value-bytes | --max-value-bytes=) largest=$1 ;;
    --engine | --engine=) engine=$1 ;;
  esac
  case $1 in
    --memory-mib=*) memory=${1#*=} ;;
    --max-value-bytes=*) largest=${1#*=} ;;
    --engine=*) engine=${1#*=} ;;
  esac
  previous=$1
}

# Turns a "line" that sets one of these options as NAME = VALUE, NAME: VALUE or DOTKV_NAME=VALUE into --NAME VALUE.
as_option() {
  local names='((memory[-_]mib)|(max[-_]value[-_]bytes)|engine)' value=$'(["\']?([0-9]+|[a-z]+)(["\' \t#].*)?)$'
  local setting=$'^[ \t]*(export[ \t]+)?(--|DOTKV_)?'$names$'([ \t]*[=:][ \t]*|[ \t]+)'$value name=engine
  shopt -s nocasematch
  if [[ $line =~ $setting ]]; then
    [ -z "${BASH_REMATCH[4]}" ] || name='memory-mib'
    [ -z "${BASH_REMATCH[5]}" ] || name='max-value-bytes'
    line="--$name ${BASH_REMATCH[7]}"
  fi
  shopt -u nocasematch
}

# note_file FILE: takes the words of a file of options, as OptionsFile does. A pipe is left for Java to read.
note_file() {
  local LC_ALL=C line word pattern=$'^[ \t]*("([^"\\]|\\\\.)*"|\'[^\']*\'|[^ \t"\'#]+)(.*)'
  [ -f "$1" ] && [ -r "$1" ] || return 0
  case $visited in *"<$1>"*) return ;; esac
  visited+="<$1>"
  local text
  { text=$(<"$1"); } 2>/dev/null
  text=${text//$'\357\273\277'/}
  text=${text//$'\302\240'/ }
  while IFS= read -r line; do
    as_option
    while [[ $line =~ $pattern ]]; do
      word=${BASH_REMATCH[1]}
      line=${BASH_REMATCH[3]}
      word=${word#[\"\']}
      [ "$word" = \\ ] || note "${word%[\"\']}"
    done
  done <<<"${text//$'\r'/$'\n'}"
}

is_number() {
  case $1 in '' | *[!0-9]* | ??????????*) return 1 ;; esac
}

# size_node ARGUMENT...: a node may use --memory-mib. Without that it gets what the container or a quarter of the machine
# has and at most 1024 MiB, or more if its largest value needs it.
size_node() {
  local memory=${DOTKV_MEMORY_MIB:-} largest=${DOTKV_MAX_VALUE_BYTES:-} word previous='' visited='' total contained
  local engine=${DOTKV_ENGINE:-} least_heap least heap network
  for word in "$@"; do note "$word"; done
  is_number "$largest" || largest=1048576
  least_heap=$((152 + ((24 * 10#$largest + 1048575) >> 20)))
  if is_number "$memory"; then
    memory=$((10#$memory))
  else
    find_memory
    if [ -n "$contained" ]; then memory=$total; else memory=$((total / 4)); fi
    [ "$memory" -le 1024 ] || memory=1024
    least=$(((least_heap * 8 + 2) / 3))
    [ "$memory" -ge "$least" ] || memory=$((least > 512 ? least : 512))
    [ "$memory" -le "$total" ] || memory=$total
  fi
  heap=$((memory * 3 / 8))
  [ "$heap" -le 4096 ] || heap=4096
  # Data in memory is off the heap, and gets half of its share. Sizes of the user's own would not fit a smaller heap.
  if [[ $engine == [Mm][Ee][Mm][Oo][Rr][Yy] && ${DOTKV_JAVA_OPTS:-} != *-Xm[sn]* ]] && ((heap > least_heap)); then
    heap=$((heap / 2 < 1024 ? heap / 2 : 1024))
    [ "$heap" -ge "$least_heap" ] || heap=$least_heap
  fi
  [ "$heap" -ge 64 ] || heap=64
  network=$((memory / 8))
  [ "$network" -le 1024 ] || network=1024
  [ "$network" -ge 16 ] || network=16
  dotkv_java+=("-Ddotkv.memoryMib=$memory" "-Xms$((heap * 4 / 15))m" "-Xmn$((heap / 10))m" "-Xmx${heap}m"
    "-XX:MaxDirectMemorySize=${network}m" -XX:+ExitOnOutOfMemoryError)
  # Huge pages spare misses of the TLB, and take about 10 MiB more. Only Java for Linux has the option.
  if ((memory >= 1024)) && [ -e /sys/kernel/mm/transparent_hugepage/enabled ]; then
    dotkv_java+=(-XX:+UseTransparentHugePages)
  fi
  # What is freed goes back to the system: the heap after a collection, native memory every few seconds, large blocks at once.
  dotkv_java+=(-XX:MinHeapFreeRatio=20 -XX:MaxHeapFreeRatio=30 -XX:-ShrinkHeapInSteps -XX:TrimNativeHeapInterval=10000)
  export MALLOC_ARENA_MAX=${MALLOC_ARENA_MAX:-2} MALLOC_MMAP_THRESHOLD_=${MALLOC_MMAP_THRESHOLD_:-262144}
}

# The nodes of a demo share the machine.
size_demo() {
  local total contained memory
  [ -z "${DOTKV_MEMORY_MIB:-}" ] || return 0
  find_memory
  memory=$((total / 4))
  [ "$memory" -le 1024 ] || memory=1024
  [ "$memory" -ge 512 ] || memory=512
  export DOTKV_MEMORY_MIB=$memory
}

# Sizes Java's heap and collector for a node. MemoryPlan divides the rest by the same rules. Read by bin/dotkv.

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

# Sets "processors" to those that this process may run on, or to fewer if its container has a quota.
find_processors() {
  local quota period own='' word value file
  processors=$(OMP_NUM_THREADS='' OMP_THREAD_LIMIT='' nproc 2>/dev/null || getconf _NPROCESSORS_ONLN 2>/dev/null)
  if ! is_number "$processors"; then
    # A minimal container may have neither program.
    processors=0
    if [ -r /proc/stat ]; then
      while read -r word _; do
        case $word in cpu[0-9]*) processors=$((processors + 1)) ;; esac
      done </proc/stat
    fi
  fi
  if [ -r /proc/self/cgroup ]; then
    while IFS=: read -r _ word value; do [ -n "$word" ] || own=${value%/}; done </proc/self/cgroup
  fi
  for file in "/sys/fs/cgroup$own/cpu.max" /sys/fs/cgroup/cpu.max /sys/fs/cgroup/cpu/cpu.cfs_quota_us; do
    if [ -r "$file" ] && read -r quota period <"$file" && is_number "$quota"; then
      [ -n "$period" ] || read -r period <"${file%quota_us}period_us"
      if ((quota < processors * period)); then processors=$(((quota + period - 1) / period)); fi
    fi
  done
}

# note WORD: takes the next argument of a node. The last --memory-mib, --max-value-bytes, --engine and --cores win.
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
    --cores | --cores=) cores=$1 ;;
  esac
  case $1 in
    --memory-mib=*) memory=${1#*=} ;;
    --max-value-bytes=*) largest=${1#*=} ;;
    --engine=*) engine=${1#*=} ;;
    --cores=*) cores=${1#*=} ;;
  esac
  previous=$1
}

# Turns a "line" that sets one of these options as NAME = VALUE, NAME: VALUE or DOTKV_NAME=VALUE into --NAME VALUE.
as_option() {
  local names='((memory[-_]mib)|(max[-_]value[-_]bytes)|(cores)|engine)' value=$'(["\']?([0-9]+|[a-z]+)(["\' \t#].*)?)$'
  local setting=$'^[ \t]*(export[ \t]+)?(--|DOTKV_)?'$names$'([ \t]*[=:][ \t]*|[ \t]+)'$value name=engine
  shopt -s nocasematch
  if [[ $line =~ $setting ]]; then
    [ -z "${BASH_REMATCH[4]}" ] || name='memory-mib'
    [ -z "${BASH_REMATCH[5]}" ] || name='max-value-bytes'
    [ -z "${BASH_REMATCH[6]}" ] || name=cores
    line="--$name ${BASH_REMATCH[8]}"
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

# size_threads MEMORY: passes "cores" on to Java. Several collector threads pay off only with a large heap.
size_threads() {
  local processors
  find_processors
  if is_number "$cores" && ((10#$cores >= 1 && 10#$cores <= 1024)); then
    dotkv_java+=("-Ddotkv.machineCores=$processors" "-XX:ActiveProcessorCount=$((10#$cores))")
    processors=$((10#$cores))
  fi
  if others_match '-XX:ActiveProcessorCount=([1-9][0-9]*)'; then processors=${BASH_REMATCH[1]}; fi
  if ((processors >= 4 && $1 >= 2048)); then
    # The survivor spaces stay as small as those of the serial collector, which MemoryPlan counts on.
    collector=(-XX:+UseParallelGC -XX:SurvivorRatio=8)
    # Threads that share an arena of malloc share its lock, and each arena holds some memory back.
    arenas=$((processors < $1 / 1024 ? processors : $1 / 1024))
  fi
}

# size_node ARGUMENT...: a node may use --memory-mib. Without that it gets what the container or a quarter of the machine
# has and at most 1024 MiB, or more if its largest value needs it. "auto" raises that to three quarters of either.
size_node() {
  local memory=${DOTKV_MEMORY_MIB:-} largest=${DOTKV_MAX_VALUE_BYTES:-} word previous='' visited='' total contained
  local engine=${DOTKV_ENGINE:-} cores=${DOTKV_CORES:-} arenas=2 wished least_heap least heap network
  for word in "$@"; do note "$word"; done
  is_number "$largest" || largest=1048576
  least_heap=$((152 + ((24 * 10#$largest + 1048575) >> 20)))
  if is_number "$memory"; then
    memory=$((10#$memory))
  else
    wished=$memory
    find_memory
    if [ -n "$contained" ]; then memory=$total; else memory=$((total / 4)); fi
    [ "$memory" -le 1024 ] || memory=1024
    least=$(((least_heap * 8 + 2) / 3))
    [ "$memory" -ge "$least" ] || memory=$((least > 512 ? least : 512))
    [ "$memory" -le "$total" ] || memory=$total
    if [[ $wished == [Aa][Uu][Tt][Oo] ]] && ((total * 3 / 4 > memory)); then memory=$((total * 3 / 4)); fi
  fi
  size_threads "$memory"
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
  # Java would wake four times a second to look for unused monitors. A later Java may not know the option.
  if [[ $java_version == *'JAVA_VERSION="25'* ]]; then
    dotkv_java+=(-XX:+UnlockDiagnosticVMOptions -XX:AsyncDeflationInterval=2000)
  fi
  export MALLOC_ARENA_MAX=${MALLOC_ARENA_MAX:-$arenas} MALLOC_MMAP_THRESHOLD_=${MALLOC_MMAP_THRESHOLD_:-262144}
}

# The nodes of a demo share the machine. With regions there are six or nine, so each gets the least.
size_demo() {
  local total contained memory
  [ -z "${DOTKV_MEMORY_MIB:-}" ] || return 0
  find_memory
  memory=$((total / 4))
  [ "$memory" -le 1024 ] || memory=1024
  [ "$memory" -ge 512 ] || memory=512
  case " $* " in *' --regions '* | *' --regions='*) memory=512 ;; esac
  export DOTKV_MEMORY_MIB=$memory
}

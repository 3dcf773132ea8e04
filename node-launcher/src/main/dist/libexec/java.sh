# Finds Java, and reconciles DotKV's options for it with those of the environment. Read by bin/dotkv.

# takes FOLDER: whether a Java 25 or later is there, by the file that every Java carries. Sets "java" and "java_version".
takes() {
  local line major=0
  [ -x "$1/bin/java" ] && [ -r "$1/release" ] || return 1
  java=$1/bin/java
  java_version=
  while IFS= read -r line; do
    case $line in
      JAVA_VERSION=*)
        major=${line#*\"}
        major=${major%%[!0-9]*}
        java_version+="$line "
        ;;
      IMPLEMENTOR=* | JAVA_RUNTIME_VERSION=* | OS_ARCH=* | OS_NAME=*) java_version+="$line " ;;
    esac
  done <"$1/release"
  [ "${major:-0}" -ge 25 ]
}

# The distribution's own Java comes first: the class cache fits no other.
find_java() {
  local candidate line resolved
  for candidate in "$home/jre" "${JAVA_HOME:-}" /usr/lib/jvm/* /opt/java/* /opt/jdk* \
    "${HOME:-}"/.sdkman/candidates/java/* "${HOME:-}"/.jdks/* {,"${HOME:-}"}/Library/Java/JavaVirtualMachines/*/Contents/Home \
    {/opt/homebrew,/usr/local,/home/linuxbrew/.linuxbrew}/opt/openjdk*/libexec{,/openjdk.jdk/Contents/Home}; do
    if [ -n "$candidate" ] && takes "$candidate"; then return; fi
  done
  if candidate=$(command -v java); then
    resolve "$candidate"
    if takes "${resolved%/*}/.."; then return; fi
    # Version managers put a script on the PATH.
    line=$("$candidate" -XshowSettings:properties -version 2>&1)
    line=${line#*java.home = }
    if takes "${line%%$'\n'*}"; then return; fi
  fi
  echo "dotkv: DotKV needs Java 25 or later, and none was found in JAVA_HOME, the usual places or the PATH; install one, or set JAVA_HOME to it." >&2
  exit 7
}

# others_match REGEX: whether an option that Java gets from the environment matches.
others_match() {
  [[ " ${DOTKV_JAVA_OPTS:-} ${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} ${_JAVA_OPTIONS:-} " =~ $1 ]]
}

# choose_collector OPTION...: Java takes no second choice, so ours yields.
choose_collector() {
  others_match '-XX:\+Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC' || dotkv_java+=("$@")
}

# size_client HEAP OPTION...: an initial heap that is meant for other programs must not exceed this one.
size_client() {
  dotkv_java+=("-Xmx$1" "${@:2}" -XX:+DisplayVMOutputToStderr)
  case "${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-}" in *-Xms*) dotkv_java+=(-Xms32m) ;; esac
}

# A Java that refuses its options ends with 1, which to scripts means "not found". So options of the environment are
# tried first, unless that would start an agent or write a file twice.
check_java_options() {
  local said
  if others_match '[^ ]' && ! others_match 'agent|AOT|Recording|SharedArchive|-Xlog' &&
    ! said=$("${dotkv_java[@]}" -version 2>&1 </dev/null); then
    echo "$said" >&2
    echo "dotkv: Java does not start with the options in DOTKV_JAVA_OPTS, JAVA_TOOL_OPTIONS, JDK_JAVA_OPTIONS or _JAVA_OPTIONS." >&2
    exit 7
  fi
}

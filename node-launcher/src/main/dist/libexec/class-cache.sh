# A class cache holds the classes as they stand after a start. Java loads all of them, so nodes have lib/dotkv.aot, and
# the other commands the smaller lib/commands.aot. Java passes over a cache without a word unless it is the Java that
# made it and the jars still have their modification times, which a copy does not keep. So lib/dotkv.aot.txt records the
# Java, the one time of all jars, and their checksum. lib/cached.jar has picocli in a form that a cache takes. Read by
# bin/dotkv.

time_of_jars() {
  date -u -r "$home/lib/dotkv.jar" +%Y%m%d%H%M.%S 2>/dev/null
}

checksum_of_jars() {
  (LC_ALL=C && cat "$home"/lib/*.jar) | cksum
}

# set_time_of_jars TIME. dotkv.jar comes last, since its time stands for all.
set_time_of_jars() {
  local jar others=()
  for jar in "$home"/lib/*.jar; do
    [ "$jar" = "$home/lib/dotkv.jar" ] || others+=("$jar")
  done
  TZ=UTC0 touch -c -t "$1" "${others[@]}" "$home/lib/dotkv.jar" 2>/dev/null
}

# Sets "trouble" if the cache does not fit, and cannot be made to fit.
check_class_cache() {
  local made_by made_at checksum now
  [ -r "$home/lib/dotkv.aot.txt" ] || return 0
  { IFS= read -r made_by && read -r made_at && IFS= read -r checksum; } <"$home/lib/dotkv.aot.txt"
  if [ "$made_by" != "$java_version" ]; then
    trouble="another Java made it"
  elif now=$(time_of_jars) && [ "$now" != "$made_at" ]; then
    if ! [ -O "$home/lib/dotkv.jar" ] && [ "$EUID" != 0 ] || ! [ -w "$home/lib/dotkv.jar" ]; then
      trouble="the jars were copied without their times"
    elif [ "$(checksum_of_jars)" != "$checksum" ]; then
      trouble="the jars have changed"
    elif ! set_time_of_jars "$made_at"; then
      trouble="the jars were copied without their times"
    fi
  fi
}

# Whether the environment has an option that Java refuses beside our cache, or a file of options that could have one.
# Sets "excluding" to the pattern of such options.
excludes_cache() {
  excluding='-Xshare|SharedArchive|SharedClassList|DumpLoadedClassList|ArchiveClassesAtExit|RecordDynamicDumpInfo'
  excluding+='|AOT(CacheOutput|Configuration|Mode=(record|create))|VMOptionsFile|(^| )@'
  others_match "$excluding"
}

use_class_cache() {
  local trouble='' cache=$home/lib/commands.aot excluding
  if [[ $command =~ ^(node|bench-floor-node|sim)$ ]] || ! [ -r "$cache" ]; then cache=$home/lib/dotkv.aot; fi
  if ! [ -r "$cache" ] || excludes_cache; then return 0; fi
  check_class_cache
  if [ -z "$trouble" ]; then
    dotkv_java=("$java" "-XX:AOTCache=$cache" "${dotkv_java[@]:1}")
    class_path=$home/lib/cached.jar:$class_path
  elif [ -t 2 ] || [ "$command" = version ]; then
    echo "dotkv: commands start slowly, because the class cache does not fit: $trouble. Run: $home/bin/dotkv --make-class-cache" >&2
  fi
}

# train nodes|profiles: runs nodes in a temporary folder, and commands against them. The caller's variables would give
# them real seeds or certificates.
# The cache gets no machine code, which would be for this processor only. A node compiles a method as the training did,
# so only the training for profiles, which optimizes, records what it compiles. Its low thresholds shorten it.
train() {
  local folder status training=("${dotkv_java[@]}" -XX:+IgnoreUnrecognizedVMOptions -XX:+UnlockDiagnosticVMOptions
    -XX:-AOTAdapterCaching -XX:-AOTStubCaching -cp "$home/lib/cached.jar:$class_path") nodes=(-XX:-AOTRecordTraining)
  [ "$1" = nodes ] || nodes=(-XX:TieredStopAtLevel=4 -XX:CompileThresholdScaling=0.5 -Xmx768m -Xmn128m)
  folder=$(mktemp -d) || return
  unset "${!DOTKV_@}"
  DOTKV_CONTEXT=none "${training[@]}" "${nodes[@]}" "-XX:AOTCacheOutput=$cache" -Dio.netty.transport.noNative=false \
    -Dio.netty.leakDetection.level=disabled io.dotkv.launcher.ClassCacheTraining "$1" "$folder" \
    "${training[@]}" -XX:-AOTRecordTraining "-XX:AOTCacheOutput=$home/lib/commands.aot" \
    io.dotkv.launcher.ClassCacheTraining commands
  status=$?
  rm -rf "$folder"
  # Some classes are better than none, but the profiles of a broken run would mislead.
  [ "$status" = 0 ] || [ "$1" = nodes ] || rm -f "$cache"
}

# make_class_cache [--profiles]
make_class_cache() {
  local cache=$home/lib/dotkv.aot now said kind=nodes excluding
  if excludes_cache; then drop_options "$excluding"; fi
  [ "${1:-}" != --profiles ] || kind=profiles
  rm -f "$cache" "$cache.txt" "$home/lib/commands.aot" "$home/lib/cached.jar" &&
    said=$("${dotkv_java[@]}" -cp "$class_path" io.dotkv.launcher.CacheableJar "$home/lib/cached.jar" 2>&1) &&
    now=$(date -u +%Y%m%d%H%M.%S) && set_time_of_jars "$now" && said=$(train $kind 2>&1)
  if ! [ -s "$cache" ] || [ -e "$cache.txt" ]; then
    echo "dotkv: $cache could not be made. May this user write there? ${said:-}" >&2
    return 7
  fi
  printf '%s\n' "$java_version" "$now" "$(checksum_of_jars)" >"$cache.txt"
}

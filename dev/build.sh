# build_if_needed MODULE NAME: builds a module if its sources have changed. Sets APP to a folder with its jars
# and the file `classpath`, which lists them in order. Sourced by ./estafette and scripts in dev/; needs
# find-jdk.sh, launch.sh and $here, the root of the project.
#
# Each build gets its own folder, so that it does not replace the classes of an active run; the newest three
# are kept. The folder holds all libraries (hard links if possible) and no absolute paths, so a checkout can
# be moved, copied and shared between users.
build_if_needed() {
  local module=$1 state=$here/target/$2.app
  sources_of "$module"
  if fresh "$state"; then
    return 0
  fi
  if ! { mkdir -p "$here/target" && [ -w "$here/target" ]; } 2>/dev/null; then
    echo "estafette: $here is not built, and $(id -un 2>/dev/null || id -u) may not write there." >&2
    echo "  Let its owner call $here/estafette doctor once, or clone it for yourself." >&2
    return 1
  fi
  if ! command -v mvn >/dev/null; then
    echo "estafette: a checkout is built with Maven, and there is no mvn on the PATH; a release needs none." >&2
    return 1
  fi
  if command -v flock >/dev/null; then
    exec 9>"$here/target/build.lock"
    if ! flock -n 9; then
      echo "estafette: waiting for another build" >&2
      flock 9
    fi
    if fresh "$state"; then # That build was ours.
      exec 9>&-
      return 0
    fi
  fi
  if [ -f "$state" ]; then
    echo "estafette: sources have changed, building" >&2
  else
    echo "estafette: first use, building with Maven: about two minutes, and the download of its libraries" >&2
  fi
  if ! build "$module" "$state"; then
    echo "estafette: the build failed; $here/target/build.log has all that Maven said" >&2
    return 1
  fi
  exec 9>&-
}

# The inputs of a module's build.
sources_of() {
  local module
  sources=(pom.xml conf/jvm.options conf/recipes)
  for module in topology native algorithms formats methods training actors cli \
    extensions/stages extensions/paths extensions/core-models extensions/regions \
    extensions/privacy extensions/tables-images extensions/cuda library lab bench system-tests; do
    sources+=("$module/pom.xml")
    [ ! -d "$here/$module/src/main" ] || sources+=("$module/src/main")
    [ "$module" != "$1" ] || break
  done
}

# Whether the build is up to date. Folders are included to detect deleted files. If anything is newer than the
# build, contents are compared, because copying or switching branches changes only timestamps.
fresh() {
  local state=$1 app= print= now=$1.$$ status=0
  if [ -s "$state" ]; then
    { read -r app && read -r print; } <"$state" || true
  fi
  APP=$here/target/app/$app
  [ -n "$app" ] && [ -f "$APP/classpath" ] || return 1
  [ -n "$(cd "$here" && find "${sources[@]}" -newer "$state" -print -quit)" ] || return 0
  # A file notes the time, because BSD's date and touch know no fractions of a second.
  touch "$now" 2>/dev/null || true
  if [ "$(fingerprint)" = "$print" ]; then
    touch -r "$now" "$state" 2>/dev/null || true
  else
    status=1
  fi
  rm -f "$now" 2>/dev/null || true
  return $status
}

# Without the bytecode that Python leaves when a test imports the engine.
fingerprint() {
  local sum=(sha256sum)
  command -v sha256sum >/dev/null || sum=(shasum -a 256)
  (cd "$here" && find "${sources[@]}" -name __pycache__ -prune -o -type f -print0 |
    LC_ALL=C sort -z | xargs -0 "${sum[@]}" | "${sum[@]}" | cut -c1-32)
}

build() {
  local module=$1 state=$2 began=$2.began print id folder entry name own libraries
  touch "$began"
  id=$(date +%s)-$$
  print=$(fingerprint)
  # After `mvn verify` nothing is left to compile. The linter would compile everything again.
  (cd "$here" && mvn -B -Dstyle.color=never '-P!lint' -Dmaven.test.skip=true -pl "$module" -am package \
    dependency:build-classpath -Dmdep.outputFile=target/runtime.classpath -DincludeScope=runtime 2>&1 |
    build_progress "$here/target/build.log"
    exit "${PIPESTATUS[0]}") || return 1
  folder=$here/target/app/$id
  mkdir -p "$folder"
  # The module's own jar first, then its libraries. Maven writes the project's own jars in place, so that
  # links to them would change.
  own=$here/$module/target/estafette-$module-$(own_version).jar
  IFS=$SEPARATOR read -r -a libraries <"$here/$module/target/runtime.classpath" || true
  for entry in "$own" ${libraries[@]+"${libraries[@]}"}; do
    [ -z "$WINDOWS" ] || entry=$(cygpath -u "$entry")
    name=${entry##*/}
    case $entry in
      "$here"/*) cp "$entry" "$folder/$name" ;;
      *) cp -l "$entry" "$folder/$name" 2>/dev/null || cp "$entry" "$folder/$name" ;;
    esac || return 1
    printf '%s\n' "$name"
  done >"$folder/classpath.part"
  launcher_options >"$folder/jvm.options"
  mv "$folder/classpath.part" "$folder/classpath"
  [ "$module" != lab ] || list_classes "$folder"
  printf '%s\n' "$id" "$print" >"$state.part"
  touch -r "$began" "$state.part"
  rm -f "$began"
  mv "$state.part" "$state"
  APP=$folder
  ls -1dt "$here"/target/app/*/ | tail -n +4 | while IFS= read -r entry; do rm -rf "$entry"; done
}

# Writes classes.list into an application folder: the classes that the usual commands load, for the class archive.
list_classes() {
  local folder=$1 work
  echo "  rehearsing the start" >&2
  work=$(mktemp -d) && class_path_of "$folder" || return 0
  (cd "$work" && ESTAFETTE_CACHE=$(for_java "$work/cache") "$JAVA" @"$(for_java "$folder/jvm.options")" \
    -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:DumpLoadedClassList=classes.list -cp "$CLASS_PATH" \
    org.estafette.cli.Rehearsal) </dev/null >>"$here/target/build.log" 2>&1 ||
    echo "estafette: the rehearsal failed, so commands may start more slowly; see $here/target/build.log" >&2
  # Only classes of other loaders need their numbers, and the archive leaves those out.
  sed '/ source: /d; s/ id: .*//' "$work/classes.list" >"$folder/classes.list" || true
  rm -rf "$work"
}

# The JVM flags, except the one that adds the Vector API's module, which prints a warning at every start. The
# command line loads the module itself, for which it needs access to JDK internals.
launcher_options() {
  sed 's|^--add-modules=jdk.incubator.vector$|--add-exports=java.base/jdk.internal.module=ALL-UNNAMED|' \
    "$here/conf/jvm.options"
}

# Logs Maven's output and shows its progress, in a terminal on a single line. Prints the first errors.
build_progress() {
  local log=$1 line= status part=starting step= fetched=0 errors=0 began=$SECONDS told= text patience=-t1
  # Before bash 4, the status of read does not tell a timeout from the end.
  [ "${BASH_VERSINFO[0]}" -ge 4 ] || patience=
  : >"$log"
  while true; do
    status=0
    IFS= read -r $patience line || status=$?
    if [ $status -eq 0 ]; then
      printf '%s\n' "$line" >>"$log"
      case $line in
        '[INFO] Building Estafette'*)
          part=${line#*Estafette} part=${part#: } part=${part%% *} step=${line##*[}
          step=" (${step%]})"
          part="compiling ${part:-the parent}"
          ;;
        *'Downloaded from '*) fetched=$((fetched + 1)) ;;
        '[ERROR]'*)
          errors=$((errors + 1))
          [ $errors -gt 12 ] || printf '%s%s\n' "$([ ! -t 2 ] || printf '\r\033[K')" "$line" >&2
          ;;
      esac
    elif [ $status -le 128 ]; then
      break
    fi
    text="$part$step"
    [ $fetched -eq 0 ] || text+=", $fetched files fetched"
    if [ -t 2 ]; then
      [ "$text $SECONDS" = "$told" ] || printf '\r\033[K  %s, %d s' "$text" $((SECONDS - began)) >&2
      told="$text $SECONDS"
    elif [ "$part" != "$told" ]; then
      printf '  %s\n' "$part$step" >&2
      told=$part
    fi
  done
  [ ! -t 2 ] || printf '\r\033[K' >&2
}

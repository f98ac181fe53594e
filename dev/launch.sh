# What ./estafette does besides starting Java. Sourced by it and by dev/bench; needs find-jdk.sh and $here, the
# folder of the checkout or release.

# --help and --version are answered from conf/help.txt and the JDK's files: that needs neither Java nor a build.
# Fails for any other arguments.
answer() {
  local word command=estafette options= wanted=
  if [ $# -eq 0 ] && [ -r "$here/conf/help.txt" ]; then
    { echo "estafette: Missing required subcommand" && print_help estafette; } >&2
    exit 2
  fi
  for word in "$@"; do
    case $word in
      --) break ;;
      -h | --help) wanted=help ;;
      -V | --version) wanted=version ;;
      -*) options=1 ;;
      *) [ -n "$options" ] || command="$command $word" ;;
    esac
    [ -z "$wanted" ] || break
  done
  case $wanted in
    version) print_version ;;
    help)
      until print_help "$command"; do
        # A word that is not a subcommand may be an argument: estafette train my.conf --help
        [ "$command" != "${command% * *}" ] || return 1
        command=${command% *}
      done
      ;;
    *) return 1 ;;
  esac
}

print_help() {
  local line found=
  [ -r "$here/conf/help.txt" ] || return 1
  while IFS= read -r line; do
    if [ -z "$found" ]; then
      [ "$line" != "# $1" ] || found=1
    elif [ "${line#\# }" != "$line" ]; then
      return 0
    else
      printf '%s\n' "$line"
    fi
  done <"$here/conf/help.txt"
  [ -n "$found" ]
}

own_version() {
  if [ -r "$here/lib/version" ]; then
    cat "$here/lib/version"
  else
    sed -n 's/^ *<revision>\(.*\)<\/revision>$/\1/p' "$here/pom.xml"
  fi
}

print_version() {
  echo "estafette $(own_version)"
  if find_java 2>/dev/null; then
    echo "JDK $JDK_VERSION"
  else
    echo "no JDK 25 found"
  fi
}

# Sets CLASS_PATH to the jars of an application folder in order, including any that were added later.
class_path_of() {
  local jar folder
  folder=$(for_java "$1")
  case $1 in *:*)
    echo "estafette: $1: Java takes a colon for the end of a path (expected a folder without one)" >&2
    return 1
    ;;
  esac
  CLASS_PATH=
  while IFS= read -r jar; do
    CLASS_PATH=$CLASS_PATH${CLASS_PATH:+$SEPARATOR}$folder/$jar
  done <"$1/classpath"
  for jar in "$1"/nd4j/*.jar; do
    [ ! -f "$jar" ] || CLASS_PATH=$CLASS_PATH$SEPARATOR$folder/nd4j/${jar##*/}
  done
}

# Sets ARCHIVE to the JVM flags for an archive of loaded and linked classes (JEP 483), which saves most of the work
# of a start. The first command writes it next to the jars, or into the cache if another user owns them, or pip,
# which would not uninstall it. Arguments: the JVM's other flags.
class_archive() {
  local name=${JAVA%/bin/java} file jar=$APP/$(head -n 1 "$APP/classpath")
  ARCHIVE=()
  [ -r "$APP/classes.list" ] || return 0
  # With too small an old generation for the archive's objects, the JVM would not start.
  case " ${ESTAFETTE_OPTS:-} ${JDK_JAVA_OPTIONS:-} ${JAVA_TOOL_OPTIONS:-} ${_JAVA_OPTIONS:-} " in
    *" -Xm"[ns]* | *" -Xmx"??[mM]" "* | *New[SR]* | *Initial[HR]* | *HeapSize* | *" @"* | *OptionsFile*) return 0 ;;
    *" -Xshare"* | *-XX:AOT* | *SharedArchive*) return 0 ;;
  esac
  name=${name##*/}-$JDK_VERSION.jsa
  file=$APP/classes-$name
  if ! is_archive_of "$jar" "$file" && [[ ! -w $APP || $APP = */estafette/_app/lib ]]; then
    file=${XDG_CACHE_HOME:-${HOME:-/nonexistent}/.cache}/estafette/classes${APP//\//-}-$name
  fi
  is_archive_of "$jar" "$file" || write_archive "$jar" "$file" "$@" || return 0
  # The JVM does without an archive that is damaged or does not fit, and need not say so.
  ARCHIVE=("-XX:SharedArchiveFile=$(for_java "$file")" -XX:+VerifySharedSpaces -Xms48m "-Xlog:cds*=off,aot*=off")
}

# The JVM accepts an archive only for jars with unchanged times, so the archive gets the time of the first jar.
is_archive_of() {
  [[ -s $2 && -r $2 && ! $2 -nt $1 && ! $2 -ot $1 ]]
}

# write_archive JAR FILE FLAG…. FILE.lock keeps other commands from writing it too; one that a killed command has
# left expires. FILE.log stays after a failure, and the next attempt is made a day later.
write_archive() {
  local jar=$1 file=$2
  shift 2
  find "$file.lock" -mmin +10 -exec rm -f {} + 2>/dev/null || true
  find "$file.log" -mmin +1440 -exec rm -f {} + 2>/dev/null || true
  { [ ! -e "$file.log" ] && mkdir -p "${file%/*}" && (set -o noclobber && : >"$file.lock"); } 2>/dev/null || return 1
  [ ! -t 2 ] || echo "estafette: writing a class archive, so that commands start sooner: once, about 15 s" >&2
  (
    trap 'rm -f "$file.part" "$file.lock"; exit 130' INT TERM HUP
    unset JDK_JAVA_OPTIONS JAVA_TOOL_OPTIONS _JAVA_OPTIONS
    "$JAVA" "$@" -Xshare:dump -Xmixed -XX:TieredStopAtLevel=1 -XX:+AOTClassLinking -XX:-UsePerfData \
      -XX:SharedClassListFile="$(for_java "$APP/classes.list")" -XX:SharedArchiveFile="$(for_java "$file.part")" \
      -cp "$CLASS_PATH" </dev/null >"$file.lock" 2>&1 &&
      chmod 644 "$file.part" && touch -r "$jar" "$file.part" && mv -f "$file.part" "$file" && rm -f "$file.lock"
  ) && return
  rm -f "$file.part"
  [ -e "$file.lock" ] || exit 130
  mv -f "$file.lock" "$file.log"
  echo "estafette: commands start more slowly without a class archive; $file.log says why (delete it to try again)" >&2
  return 1
}

# Starts the command line from $APP, with the flags in $scripts. estafette.cmd does the same.
launch() {
  local options flags
  options=$(for_java "$APP/jvm.options")
  flags=(@"$options" @"$(for_java "$scripts/launcher.options")")
  [ -z "$WINDOWS" ] || flags+=(@"$(for_java "$scripts/windows.options")")
  class_archive "${flags[@]}"
  # Java ignores TMPDIR, with which a scheduler gives each job a folder of its own.
  [[ -n $WINDOWS || ! -d ${TMPDIR:-} || ! -w $TMPDIR ]] || flags+=("-Djava.io.tmpdir=$TMPDIR")
  # Before bash 4.4, an empty array counts as unset.
  # shellcheck disable=SC2086 # options are words
  exec "$JAVA" "${flags[@]}" ${ARCHIVE[@]+"${ARCHIVE[@]}"} -Destafette.home="$(for_java "$here")" \
    -Destafette.options="$options" -Destafette.command="$0" ${ESTAFETTE_OPTS:-} \
    -cp "$CLASS_PATH${ESTAFETTE_CLASSPATH:+$SEPARATOR$ESTAFETTE_CLASSPATH}" org.estafette.cli.Main "$@"
}

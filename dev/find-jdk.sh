# Sets JAVA to the java of a JDK 25, looking at JAVA_HOME, installed JDKs and PATH, in that order.
# Sourced by ./estafette and the scripts in dev/.

# Java decodes arguments and file names by the locale. Containers and cron leave it at ASCII, which would lose
# other characters.
case $(locale charmap 2>/dev/null || true) in
  ANSI_X3.4-1968 | "") export LC_ALL=C.UTF-8 ;;
esac

# Whether a java belongs to a JDK 25; sets JDK_VERSION. Reads the file `release`, because starting a JVM takes
# as long as a short command.
is_25() {
  local java=$1 home line
  JDK_VERSION=
  [ -x "$java" ] || return 1
  home=${java%/bin/java}
  if [ -r "$home/release" ]; then
    while IFS= read -r line; do
      case $line in
        JAVA_RUNTIME_VERSION=*) JDK_VERSION=${line#*\"} JDK_VERSION=${JDK_VERSION%\"*} ;;
      esac
    done <"$home/release"
  fi
  if [ -z "$JDK_VERSION" ]; then
    JDK_VERSION=$("$java" -version 2>&1 | sed -n 's/^[^"]*"\([^"]*\)".*/\1/p;q') || true
  fi
  case $JDK_VERSION in 25 | 25[.+-]*) return 0 ;; esac
  return 1
}

find_jdk_25() {
  local home
  for home in "${ESTAFETTE_JAVA_HOME:-}" "${JAVA_HOME:-}" /usr/lib/jvm/*25* "${HOME:-}"/.sdkman/candidates/java/25* \
    "${HOME:-}"/.jdks/*25* /opt/*jdk*25* /Library/Java/JavaVirtualMachines/*25*/Contents/Home; do
    JAVA=$home/bin/java
    if [ -n "$home" ] && is_25 "$JAVA"; then
      return 0
    fi
  done
  if JAVA=$(command -v java) && is_25 "$JAVA"; then
    return 0
  fi
  echo "estafette: no JDK 25 found (looked at JAVA_HOME, /usr/lib/jvm, ~/.sdkman, ~/.jdks and the PATH)." >&2
  echo "Install one, for example Temurin 25, or name it: ESTAFETTE_JAVA_HOME=/path/to/jdk-25" >&2
  return 1
}

# For the scripts that run the later tiers of tests. Sourced in the root of the project.

# Builds the launcher and its class archive, so that no test's timeout covers them.
build_launcher() {
  ./estafette classpath >/dev/null
}

# junit TAG [MAVEN_ARGUMENT…]: runs the tests with that tag, except the long ones unless it is `nightly`.
junit() {
  local tag=$1 excluded=nightly
  shift
  case $tag in
    system) excluded=acceptance,nightly ;;
    nightly) excluded= ;;
  esac
  # The linter, or incremental compilation, would compile again what `mvn verify` has compiled.
  mvn -B '-P!lint' -Dmaven.compiler.useIncrementalCompilation=false test -Dgroups="$tag" \
    -Dtest.groups.excluded="$excluded" -Dsurefire.reportNameSuffix="$tag" -Dsurefire.failIfNoSpecifiedTests=false "$@"
}

# For the scripts that run the later tiers of tests. Sourced in the root of the project.

# Builds the launcher and its class archive, so that no test's timeout covers them.
build_launcher() {
  ./estafette classpath >/dev/null
}

# with_peers COMMAND…: runs it with the programs of dev/peers on the PATH.
with_peers() {
  local peers
  peers=$(dev/peers) || return
  # The peers come without bytecode, and every start of PyTorch would compile them again.
  PATH=$peers:$PATH PYTHONDONTWRITEBYTECODE='' "$@"
}

# junit TAG [MAVEN_ARGUMENT…]: runs the tests with that tag, except the long ones unless it is `nightly`.
# It fails if there is none.
junit() {
  local tag=$1 excluded=nightly began=target/junit.began
  shift
  case $tag in
    system) excluded=acceptance,nightly ;;
    nightly) excluded= ;;
  esac
  mkdir -p target && touch "$began"
  # The linter, or incremental compilation, would compile again what `mvn verify` has compiled.
  mvn -B '-P!lint' -Dmaven.compiler.useIncrementalCompilation=false test -Dgroups="$tag" \
    -Dtest.groups.excluded="$excluded" -Dsurefire.reportNameSuffix="$tag" -Dsurefire.failIfNoSpecifiedTests=false "$@" ||
    return
  # Surefire can only demand a test of every module, not of one among them.
  if [ -z "$(find . -maxdepth 5 -path '*/surefire-reports/TEST-*.xml' -newer "$began" -exec grep -l '<testcase' {} +)" ]; then
    echo "no test has run (expected one with the tag $tag${*:+ that matches $*}); see its name and its @Tag" >&2
    return 1
  fi
}

# system_and_acceptance [MAVEN_ARGUMENT…]: runs both tiers of JUnit tests at once, which warms up fewer JVMs.
system_and_acceptance() {
  with_peers junit 'system | acceptance' -Dsurefire.reportNameSuffix=system "$@"
}

# unboxed_vectors JVM_FLAGS [MAVEN_ARGUMENT…]: runs UnboxedVectorsTest alone, and without the checks that tests
# otherwise add: they make the kernels too large to be inlined.
unboxed_vectors() {
  junit nightly -pl native,extensions/tables-images -am -Dtest='UnboxedVectors*Test' -Dtest.jit= \
    -Dtest.argLine="-da -Djdk.incubator.vector.VECTOR_ACCESS_OOB_CHECK=0 $1" "${@:2}"
}

# Times the phases of a script. Sourced by .ci/run and dev/nightly.
phases=()

# phase NAME COMMAND…: runs the command, notes its time and returns its status.
phase() {
  local name=$1 began=$SECONDS status=0
  shift
  "$@" || status=$?
  phases+=("$(printf '%6d s  %s' $((SECONDS - began)) "$name$([ $status -eq 0 ] || echo ': FAILED')")")
  return $status
}

# beside NAME COMMAND…: starts a phase in the background, and keeps its output for join_beside. One at a time.
beside() {
  (
    phases=() status=0
    phase "  meanwhile: $1" "${@:2}" >target/beside.log 2>&1 || status=$?
    printf '%s\n' "${phases[0]}" >target/beside.time
    exit $status
  ) &
  beside_pid=$!
}

# Waits for that phase, if there is one, prints its output and returns its status.
join_beside() {
  local status=0
  [ -n "${beside_pid:-}" ] || return 0
  wait "$beside_pid" || status=$?
  beside_pid=
  cat target/beside.log
  phases+=("$(cat target/beside.time)")
  return $status
}

print_phases() {
  printf '\n'
  printf '%s\n' ${phases[@]+"${phases[@]}"}
  printf '%6d s  in all\n' $SECONDS
}

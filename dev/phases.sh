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

print_phases() {
  printf '\n'
  printf '%s\n' ${phases[@]+"${phases[@]}"}
  printf '%6d s  in all\n' $SECONDS
}

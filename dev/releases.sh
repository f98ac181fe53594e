# The released commits. Sourced in the root of the project by dev/nightly.
RELEASED=actors/src/test/resources/released

# Prints the commits that have fixtures.
releases() {
  local folder
  for folder in "$RELEASED"/*/; do basename "$folder"; done
}

# checkout_of COMMIT: prints a folder with the commit's files, which it makes if needed.
checkout_of() {
  local checkout=$PWD/target/releases/$1
  if [ ! -d "$checkout" ]; then
    mkdir -p "$checkout.part" && git archive "$1" | tar -x -C "$checkout.part" &&
      mv "$checkout.part" "$checkout" || return 1
  fi
  echo "$checkout"
}

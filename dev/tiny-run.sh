# Writes a text to $work and defines a model so small that any machine can run several. Sourced by the scripts
# that start clusters.
base=$(for ((i = 0; i < 2000; i++)); do echo "line $((i % 97)): the quick brown fox"; done)
printf '%s\n' "$base" >"$work/text"
tiny=(--set model.gpt.layers=1 --set model.gpt.heads=2 --set model.gpt.width=16 --set model.context=16
  --set model.batch=2)

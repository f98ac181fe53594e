#!/bin/bash
# Trains one model with all tasks of this job, and requeues the job while work is left:
#   sbatch --ntasks=8 --gpus-per-task=1 conf/slurm.sbatch --model M --lora --data chats.jsonl --out runs/mine
# Options of sbatch override the lines below. ESTAFETTE names the launcher, unless it is on the PATH.
#SBATCH --job-name=estafette
#SBATCH --ntasks=2
#SBATCH --cpus-per-task=4
#SBATCH --mem-per-cpu=4G
#SBATCH --time=4:00:00
#SBATCH --requeue
#SBATCH --open-mode=append
# The other tasks go on if a machine fails.
#SBATCH --no-kill
# Tasks hand in their work 60 to 120 s before the time limit. A large checkpoint may need more.
#SBATCH --signal=USR1@60

# Slurm 22.05 does not pass the job's --cpus-per-task on to srun.
srun --cpus-per-task="$SLURM_CPUS_PER_TASK" --kill-on-bad-exit=0 --no-kill --wait=0 --label \
  "${ESTAFETTE:-estafette}" train --job --plain "$@"
status=$?

# A status above 128 means that a signal has ended a task. The limit is for a task that is killed every time.
if [ "$status" -gt 128 ] && [ "${SLURM_RESTART_COUNT:-0}" -lt 100 ]; then
  scontrol requeue "${SLURM_ARRAY_JOB_ID:-$SLURM_JOB_ID}${SLURM_ARRAY_TASK_ID:+_$SLURM_ARRAY_TASK_ID}"
fi
exit "$status"

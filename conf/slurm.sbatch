#!/bin/bash
# Trains one model with all tasks of this job, and requeues the job while work is left:
#   sbatch --ntasks=8 --gpus-per-task=1 --mem-per-cpu=4G conf/slurm.sbatch --model M --lora --data chats.jsonl --out runs/mine
# Options of sbatch override the lines below, but Slurm refuses --cpus-per-gpu beside --cpus-per-task.
# ESTAFETTE names the launcher, unless it is on the PATH.
#SBATCH --job-name=estafette
#SBATCH --ntasks=2
#SBATCH --cpus-per-task=4
#SBATCH --time=4:00:00
#SBATCH --requeue
#SBATCH --open-mode=append
# The other tasks go on if a machine fails.
#SBATCH --no-kill
# Tasks hand in their work 60 to 120 s before the time limit. A large checkpoint may need more.
#SBATCH --signal=USR1@60

# srun refuses two kinds of memory limit, of which one may come from an interactive job.
case $(scontrol show job "$SLURM_JOB_ID") in
  *MemPerTres=*) unset SLURM_MEM_PER_NODE SLURM_MEM_PER_CPU ;;
  *MinMemoryCPU=*) unset SLURM_MEM_PER_NODE SLURM_MEM_PER_GPU ;;
  *MinMemoryNode=*) unset SLURM_MEM_PER_CPU SLURM_MEM_PER_GPU ;;
esac

# A task that leaves work makes this file, because a lost node or a lack of memory hides its status.
export ESTAFETTE_REQUEUE_FILE=$PWD/.estafette-requeue-$SLURM_JOB_ID

# Slurm 22.05 does not pass the job's --cpus-per-task on to srun.
srun --cpus-per-task="$SLURM_CPUS_PER_TASK" --kill-on-bad-exit=0 --no-kill --wait=0 --label \
  "${ESTAFETTE:-estafette}" train --job --plain "$@"
status=$?
ls -f . >/dev/null # NFS may remember that the file was missing.
rm "$ESTAFETTE_REQUEUE_FILE" 2>/dev/null && status=130

# A status above 128 means that a signal has ended a task. The limit is for a task that is killed every time.
if [ "$status" -gt 128 ] && [ "${SLURM_RESTART_COUNT:-0}" -lt 100 ]; then
  scontrol requeue "${SLURM_ARRAY_JOB_ID:-$SLURM_JOB_ID}${SLURM_ARRAY_TASK_ID:+_$SLURM_ARRAY_TASK_ID}"
fi
exit "$status"

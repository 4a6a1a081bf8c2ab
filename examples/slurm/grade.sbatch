#!/usr/bin/env bash
# A shard of a class; see submit.sh. When Slurm starts it again, it goes on where it was.
#SBATCH --job-name=paxbank-grade
#SBATCH --cpus-per-task=2
#SBATCH --requeue
#SBATCH --open-mode=append
#SBATCH --output=results/grade-%A_%a.log
set -euo pipefail
# Not the size of the array, which is 1 when a single task is submitted again.
shards=${SHARDS:?set it to the number of shards of the whole class}
suite=$1
shift
# shellcheck disable=SC2086 # several options in one variable
exec bin/paxbank grade "$@" --suite "$suite" --fetch --shard "auto/$shards" ${GRADE_OPTIONS:-}

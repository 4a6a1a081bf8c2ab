#!/usr/bin/env bash
# Grades a class as a job array, and puts the shards together in a job that waits for it:
#
#     examples/slurm/submit.sh SUITE.yaml SHARDS SUBMISSION...
#
# from the directory that has bin/paxbank, on a disk that all machines share. Options for
# sbatch, such as a partition or an account, go into SBATCH_PARTITION, SBATCH_ACCOUNT and so
# on, and those for paxbank grade into GRADE_OPTIONS.
set -euo pipefail
[ $# -ge 3 ] || { echo "usage: $0 SUITE.yaml SHARDS SUBMISSION..." >&2; exit 64; }
suite=$1 shards=$2
shift 2
here=$(cd "$(dirname "$0")" && pwd)
mkdir -p results
# The jobs inherit this. Their logs have the scores, so they are no more open than the suite.
umask o=
[ -n "$(find -L "$suite" -perm -g=r)" ] || umask g=

array=$(sbatch --parsable --array="1-$shards" --export="ALL,SHARDS=$shards" "$here/grade.sbatch" "$suite" "$@")
# afterany: also when a job failed, since the gradebook says what is missing.
merge=$(sbatch --parsable --dependency="afterany:${array%%;*}" "$here/merge.sbatch" "$suite")
echo "grading in $shards shards: job ${array%%;*}; the gradebook follows in job ${merge%%;*} (results/merge-${merge%%;*}.log)"

#!/usr/bin/env bash
# The gradebook of all shards; see submit.sh. It may also be submitted while they are running.
#SBATCH --job-name=paxbank-merge
#SBATCH --output=results/merge-%j.log
set -euo pipefail
exec bin/paxbank grade merge --suite "$1"

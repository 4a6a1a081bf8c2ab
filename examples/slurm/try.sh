#!/usr/bin/env bash
# Tries the jobs from nothing, in an empty directory: builds the programs, starts a cluster of this
# machine, grades a class of 30 as an array of 4, kills and requeues one task, and compares the
# gradebook with that of one machine.
#
#     apt-get install slurmctld slurmd slurm-client bubblewrap
#     examples/slurm/try.sh DIR
set -euo pipefail
fail() { echo "$0: $2" >&2; exit "$1"; }
[ $# -eq 1 ] || { echo "usage: $0 DIR" >&2; exit 64; }
for program in slurmctld slurmd sbatch; do
	command -v "$program" >/dev/null || fail 69 "$program is not installed: apt-get install slurmctld slurmd slurm-client"
done
here=$(cd "$(dirname "$0")" && pwd)
mkdir -p "$1"
cd "$1"
[ -z "$(ls -A)" ] || fail 64 "$1 is not empty"

# await WHAT COMMAND...: until the command succeeds.
await() {
	local what=$1 end=$((SECONDS + 180))
	shift
	until "$@" 2>/dev/null; do
		kill -0 "$cluster" 2>/dev/null || fail 70 "the cluster ended while waiting for $what"
		[ "$SECONDS" -lt "$end" ] || fail 1 "waited 3 minutes for $what; the logs are in $PWD"
		sleep 0.1
	done
}
idle() { [ -e "$SLURM_CONF" ] && [ "$(sinfo --noheader --format=%T)" = idle ]; }
no_jobs() { local jobs && jobs=$(squeue --noheader) && [ -z "$jobs" ]; }
# grades RESULTS: the gradebook without pseudonyms and times.
grades() { awk -F, '{print $1, $3, $4, $5, $6, $NF}' "$1/class/suite/gradebook.csv"; }

echo "building"
go build -C "$here/../.." -o "$PWD/bin/paxbank" ./client
go build -C "$here/../.." -o "$PWD/bin/paxbank-server" ./server
cat >suite.yaml <<END
provide: {server: bin/paxbank-server}
sections: [{name: Basics, testset: set.csv, points: 10}]
END
cat >set.csv <<END
Set Number,Transactions,Live Nodes
1,"(1, 2, 3)","[n1, n2, n3, n4, n5, n6, n7, n8, n9]"
,"(1, 3001, 3)",
END
# Every second submission is right. The others have no paxbank.yaml.
mkdir -p submissions/student-{01..30}
for submission in submissions/student-{01..30..2}; do
	echo 'node: ./server --id {id} --listen {listen} --data {data}' >"$submission/paxbank.yaml"
done
export GRADE_OPTIONS=--slow-machine-ok SLURM_CONF=$PWD/slurm/slurm.conf

"$here/cluster.sh" slurm &
cluster=$!
trap '[ -z "${array:-}" ] || scancel --partition=main || true; kill "$cluster" 2>/dev/null || true; wait' EXIT
await "the cluster" idle
submitted=$("$here/submit.sh" suite.yaml 4 submissions/*)
echo "$submitted"
array=${submitted#*job }
array=${array%%;*}
log=results/grade-${array}_2.log
await "task 2 to begin" grep -q 'shard 2 of 4' "$log"
echo "killing and requeueing task 2"
scontrol requeue "${array}_2"

echo "grading the same class without Slurm"
bin/paxbank grade submissions/* --suite suite.yaml --results alone $GRADE_OPTIONS >alone.log 2>&1 || fail 1 "that failed; see $PWD/alone.log"
await "the end of all jobs" no_jobs

[ "$(grep -c 'shard 2 of 4' "$log")" -ge 2 ] || fail 1 "task 2 did not begin again; see $PWD/$log"
! grep 'missing:' results/merge-*.log || fail 1 "the gradebook is not complete"
diff <(grades alone) <(grades results) || fail 1 "the gradebooks differ"
echo "equal gradebooks: $(grades results | grep -c ^student) submissions, $(grades results | grep -c 'graded 10 10 10') with all points"

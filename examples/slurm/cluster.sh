#!/usr/bin/env bash
# A Slurm cluster of this machine alone, to try the jobs with: controller and worker run in the
# foreground until they are interrupted, and keep their files in DIR.
#
#     examples/slurm/cluster.sh DIR &
#     export SLURM_CONF=DIR/slurm.conf
#
# It needs the packages slurmctld, slurmd and slurm-client. Whoever reaches its ports may start
# jobs on it: it starts only if it can keep to loopback, and is not for machines of several users.
set -euo pipefail
[ $# -eq 1 ] || { echo "usage: $0 DIR" >&2; exit 64; }
# Slurm listens on the IPv4 address of the host's name, whatever address its configuration has.
address=$(getent ahostsv4 "$(hostname)" | cut -d' ' -f1 | sort -u | xargs) || address=
if [[ ! $address =~ ^127\.[0-9.]+$ ]]; then
	cat >&2 <<-END
		$0: not started. This cluster has no authentication,
		and would listen on the address of the name $(hostname): ${address:-unknown}.
		Give that name one loopback address, and no other, in /etc/hosts.
	END
	exit 78
fi
for program in slurmctld slurmd; do
	command -v "$program" >/dev/null || { echo "$0: $program is not installed" >&2; exit 69; }
done
mkdir -p "$1"
dir=$(cd "$1" && pwd)
mkdir -p "$dir/state" "$dir/spool"
host=$(hostname -s)
# Ports that are free now. Two clusters may run side by side.
ports=()
while [ ${#ports[@]} -lt 2 ]; do
	port=$((20000 + RANDOM % 10000))
	(exec 3<>"/dev/tcp/$address/$port") 2>/dev/null || ports+=("$port")
done
cat >"$dir/slurm.conf.new" <<END
ClusterName=paxbank
SlurmctldHost=$host($address)
SlurmUser=$(id -un)
SlurmdUser=$(id -un)
AuthType=auth/none
CredType=cred/none
AuthInfo=cred_expire=5
CommunicationParameters=NoCtldInAddrAny,NoInAddrAny
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SlurmdParameters=config_overrides
StateSaveLocation=$dir/state
SlurmdSpoolDir=$dir/spool
SlurmctldPidFile=$dir/slurmctld.pid
SlurmdPidFile=$dir/slurmd.pid
SlurmctldPort=${ports[0]}
SlurmdPort=${ports[1]}
ReturnToService=2
NodeName=$host NodeAddr=$address CPUs=${CPUS:-4} State=UNKNOWN
PartitionName=main Nodes=ALL Default=YES State=UP
END
mv "$dir/slurm.conf.new" "$dir/slurm.conf"
export SLURM_CONF=$dir/slurm.conf
slurmctld -D >"$dir/slurmctld.log" 2>&1 &
controller=$!
slurmd -D >"$dir/slurmd.log" 2>&1 &
worker=$!
trap 'kill $worker $controller 2>/dev/null; wait' EXIT
trap 'exit 0' INT TERM
wait -n
echo "$0: the cluster ended; see $dir/slurmctld.log and $dir/slurmd.log" >&2
exit 70

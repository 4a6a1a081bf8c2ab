#!/usr/bin/env bash
# record.sh DIR NAME: writes NAME.tar.gz, with a run, a benchmark and a graded class as paxbank and
# paxbank-server in DIR store them. It also replaces help.txtar with their help.
set -euo pipefail
archive=$(cd "$(dirname "$0")" && pwd)/$2.tar.gz
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp "$1/paxbank" "$1/paxbank-server" "$work"
cd "$work"

mapfile -t commands < <(./paxbank --help | sed -nE 's/^  ([a-z]+) +[A-Z].*/paxbank \1/p')
for command in "${commands[@]}" paxbank-server; do
	echo "-- $command --help --"
	sh -c "PATH=\$PWD:\$PATH; $command --help" 2>&1
done >"$(dirname "$archive")/help.txtar"

printf '%s\n' 'Set Number,Transactions,Live Nodes' '1,"(1, 2, 3)",' ',"(3, 11, 4)",' ',(11),' '2,F(n2),' ',"(1, 2, 11)",' ',"(1, 2, 1)",' ',R(n2),' >a.csv
# The second row is wrong, so that a failure is stored too. Gradings with it end with 2.
printf '%s\n' 'Set Number,Check,Target,Expected,Points' 1,balance,11,14,3 2,balance,1,8,1 >a.expected.csv
printf '%s\n' 'clusters:' '- {id: c1, nodes: [n1, n2, n3], first_item: 1, last_item: 10}' '- {id: c2, nodes: [n4], first_item: 11, last_item: 20}' >a.yaml
echo 'sections: [{name: Basics, testset: a.csv, points: 8}]' >suite.yaml
mkdir ann bob
cp paxbank-server ann/server
echo 'node: ./server --id {id} --listen {listen} --data {data}' | tee ann/paxbank.yaml >bob/paxbank.yaml
echo 'build: "false"' >>bob/paxbank.yaml

./paxbank run a.csv || [ $? -eq 1 ]
./paxbank bench --clusters 1 --nodes-per-cluster 1 --duration 1s --warmup 0s --rate 50
./paxbank grade ann bob --suite suite.yaml --sandbox none --slow-machine-ok || [ $? -eq 2 ]

# A second class has a roster with a confirmed match, and a console with a saved description.
echo '1,"(1, 2, 3)",' >c.csv
printf '%s\n' 'name: Lab' 'course: {bank: {clusters: 1, nodes_per_cluster: 1, items: 9}}' 'sections: [{name: Basics, testset: c.csv, points: 5}]' >lab.yaml
mkdir c_young lab.consoles
echo "while printf '> '; read -r line; do echo 'n1: {1: 7, 2: 13}'; done" >c_young/bank.sh
printf '%s\n' 'start: sh bank.sh {testset}' "prompt: '> '" 'ask: [db]' 'settle: 100ms' >lab.consoles/c_young.yaml
printf '%s\n' Student,Login,Lab Cy,young, >export.csv
./paxbank grade c_young --suite lab.yaml --sandbox none --slow-machine-ok --roster export.csv --roster-key Login
echo 'c_young: young' >>results/class/lab/roster-confirmed.yaml
./paxbank grade --suite lab.yaml

# A third has a score that staff have set, for files that were replaced afterwards.
printf '%s\n' 'overrides: staff.scores.yaml' 'sections: [{name: Basics, testset: a.csv, points: 8}]' >staff.yaml
echo 'bob: {score: 3, reason: shown in person}' >staff.scores.yaml
./paxbank grade bob --suite staff.yaml --sandbox none --slow-machine-ok || [ $? -eq 2 ]
touch bob/late
./paxbank grade bob --suite staff.yaml --sandbox none --slow-machine-ok || [ $? -eq 2 ]

# A fourth has results that no section shows, and a description with the fields for the start and for forms.
mkdir dee menu.consoles
cat >dee/bank.sh <<'END'
balances='{1: 10, 2: 10}'
while printf '> '; read -r line; do
	case $line in run) balances='{1: 7, 2: 13}' ;; *db) echo "n1: $balances" ;; esac
done
END
cat >menu.consoles/dee.yaml <<'END'
start: sh bank.sh {testset}
setup: [mkdir data, rm -f data/*]
prompt: '> '
next: [leave, '{first_set}', run]
ask: ['{tab}db']
listening: {load: [5001]}
forms: {'_ : # unavailable': no}
settle: 100ms
END
cp lab.yaml menu.before.yaml
sed 's/Basics, testset: c.csv, points: 5/Basics +, testset: d.csv, points: 4/' lab.yaml >menu.after.yaml
echo '1,"(1, 2, 1); (1, 2, 2)",' >d.csv
# The two names ask for one directory, so the earlier runs move aside.
for edition in before after; do
	cp "menu.$edition.yaml" menu.yaml
	./paxbank grade dee --suite menu.yaml --sandbox none --slow-machine-ok
done
test -d results/class/menu/submissions/dee/aside

# A fifth has a kept build, which takes bubblewrap.
mkdir eve kept.consoles
cp c_young/bank.sh eve/source.sh
cat - lab.consoles/c_young.yaml <<<'build: cp source.sh bank.sh' >kept.consoles/eve.yaml
cp lab.yaml kept.yaml
./paxbank grade eve --suite kept.yaml --slow-machine-ok
ls results/.dependencies/builds/*

# In a sixth, staff have accepted the certain points of all. Its second set cannot be judged in this course, so it waits.
printf '%s\n' '1,"(1, 2, 3)",' '2,"(1, 2, 4)",' >e.csv
cp -r lab.consoles local.consoles
printf '%s\n' 'course: {bank: {clusters: 1, nodes_per_cluster: 1, items: 9}, execution: local}' 'overrides: local.scores.yaml' \
	'sections: [{name: Basics, testset: e.csv, points: 6}]' >local.yaml
echo 'all-waiting: {score: certain, reason: the output was read}' >local.scores.yaml
./paxbank grade c_young --suite local.yaml --sandbox none --slow-machine-ok || [ $? -eq 2 ]

./paxbank bench --clusters 1 --nodes-per-cluster 1 --duration 1s --warmup 0s --sweep rate=20,50 --results swept

./paxbank bench cost --clusters 1 --delay 8ms

# With kept balances, set 2 is stored without the many items that only set 1 names.
{
	for item in $(seq 1 2 1200); do echo "1,\"($item, $((item + 1)), 3)\","; done | sed '2,$s/^1//'
	printf '%s\n' '2,"(1, 2, 1)",' '3,"(3, 4, 1)",'
} >long.csv
./paxbank run long.csv --keep-state --clusters 1 --nodes-per-cluster 1 --trace 0 >/dev/null
grep -q omitted_gain results/long/latest/history.jsonl

# A traffic file, and a run with the time of a failover.
printf '%s\n' 'Traffic Sets,Seed,Restarts' 1,1,no >traffic.csv
./paxbank run traffic.csv --clusters 2 --trace 0 >/dev/null
printf '%s\n' '1,"(1, 2, 3)",' ',F(c1.leader),' ',"(1, 2, 1)",' >failover.csv
./paxbank run failover.csv --clusters 1 --trace 0 >/dev/null
grep -q failovers results/failover/latest/history.jsonl

# A traffic file that names its version, the merged log of the nodes, and the statement of a wrong balance.
printf '%s\n' 'Traffic Sets,Seed,Restarts,Version' 1,1,no,2 >versioned.csv
./paxbank run versioned.csv --clusters 2 --trace 0 >/dev/null
test -f results/versioned/latest/merged.log
echo '1,"(1, 2, 4)",' >wrong.csv
cat >twice.py <<'END'
import json, sys
balances = {}
for line in sys.stdin:
    call = json.loads(line)
    if call["call"] == "transfer":
        balances = {"1": 2, "2": 18}
    print(json.dumps({"id": call["id"], "committed": True, "balances": balances, "leader": "n1"}), flush=True)
END
./paxbank run wrong.csv --clusters 1 --nodes-per-cluster 1 --items 9 \
	--node-cmd './paxbank adapter --id {id} --listen {listen} --data {data} python3 twice.py' >/dev/null || [ $? -eq 1 ]
grep -q '"statements"' results/wrong/latest/summary.json

# Traffic of version 3.
printf '%s\n' 'Traffic Sets,Seed,Restarts,Version' 1,1,no,3 >third.csv
./paxbank run third.csv --clusters 2 --trace 0 >/dev/null

# A seventh class has a console that counts its servers from 0, and gets new processes for each set.
mkdir fay zero.consoles
cat >fay/bank.sh <<'END'
while printf '> '; read -r line; do
	printf '%s\n' 'Server 0: {1: 7, 2: 13}' 'Server 1: {4: 9, 5: 11}'
done
END
cat lab.consoles/c_young.yaml - <<<$'numbering: from_0\nrestart: each_set' >zero.consoles/fay.yaml
printf '%s\n' '1,"(1, 2, 3)",' ',"(4, 5, 1)",' '2,"(4, 5, 1)",' ',"(1, 2, 3)",' >f.csv
printf '%s\n' 'course: {bank: {clusters: 2, nodes_per_cluster: 1, items: 6}}' 'sections: [{name: Basics, testset: f.csv, points: 6}]' >zero.yaml
./paxbank grade fay --suite zero.yaml --sandbox none --slow-machine-ok
grep -rq '"new_processes":true' results/class/zero

# A restored bank with its compressed topology, in a course whose coordinators may block. A row names a repeated read.
printf '%s\n' 'clusters: [{id: c1, nodes: [n1], first_item: 1, last_item: 3}]' 'restored_balances: {1: 25, 2: 0, 3: 5}' >restored.yaml
gzip -k restored.yaml
./paxbank-server --check --topology restored.yaml.gz
printf '%s\n' '1,(1),' ',"(1, 2, 20)",' ',(1),' >restored.csv
echo '1,value,(1)#2,5,1' >restored.expected.csv
echo 'coordinator: may-block' >restored.course.yaml
./paxbank run restored.csv --topology restored.yaml --course restored.course.yaml >/dev/null
grep -q coordinator_may_block results/restored/latest/history.jsonl

# A benchmark that searches for the peak, and ends with a light load.
./paxbank bench --clusters 1 --nodes-per-cluster 1 --duration 1s --warmup 0s --results light >/dev/null
grep -q light_load light/bench/latest/bench.json
grep -q '"trials"' light/bench/latest/bench.json

# With kept balances, a transfer of set 1 may still hold a lock in set 2. The expected file names its bank.
printf '%s\n' '1,F(n2),' ',"(1, 11, 3)",' '2,"(2, 3, 1)",[n1]' >held.csv
bank=(--clusters 2 --nodes-per-cluster 1 --items 20 --keep-state)
./paxbank expect --update held.csv "${bank[@]}" >/dev/null
grep -q '^# For the bank' held.expected.csv
./paxbank run held.csv "${bank[@]}" >/dev/null
grep -q 'lock_holders":\[{' results/held/latest/history.jsonl

# An eighth class has a console with its own names for the accounts.
mkdir gus named.consoles
echo "while printf '> '; read -r line; do echo 'n1: {a: 7, b: 13}'; done" >gus/bank.sh
cat lab.consoles/c_young.yaml - <<<'accounts: {a: 1, b: 2}' >named.consoles/gus.yaml
cp lab.yaml named.yaml
./paxbank grade gus --suite named.yaml --sandbox none --slow-machine-ok

# A ninth has a hidden section that is generated.
printf '%s\n' 'course: {bank: {clusters: 1, nodes_per_cluster: 1, items: 9}}' \
	'sections: [{name: Basics, explore: {like: c.csv, histories: 1, seed: 918273}, commands: hidden, points: 5}]' >hidden.yaml
./paxbank grade ann --suite hidden.yaml --sandbox none --slow-machine-ok

# No command reads the pages, and they are large.
tar -czf "$archive" --owner 0 --group 0 --exclude '*.html' --exclude .lock a.* suite.yaml bob c.csv lab.* staff.* c_young export.csv \
	d.csv dee menu.* eve kept.* e.csv local.* long.csv traffic.csv failover.csv versioned.csv wrong.csv third.csv fay f.csv zero.* \
	restored.* held.* gus named.* hidden.yaml light swept results

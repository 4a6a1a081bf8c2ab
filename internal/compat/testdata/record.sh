#!/usr/bin/env bash
# record.sh DIR NAME: writes NAME.tar.gz, with a run, a benchmark and a graded class as the client and
# server in DIR store them.
set -euo pipefail
archive=$(cd "$(dirname "$0")" && pwd)/$2.tar.gz
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cp "$1/client" "$1/server" "$work"
cd "$work"

printf '%s\n' 'Set Number,Transactions,Live Nodes' '1,"(1, 2, 3)",' ',"(3, 11, 4)",' ',(11),' '2,F(n2),' ',"(1, 2, 11)",' ',"(1, 2, 1)",' ',R(n2),' >a.csv
# The second row is wrong, so that a failure is stored too.
printf '%s\n' 'Set Number,Check,Target,Expected,Points' 1,balance,11,14,3 2,balance,1,8,1 >a.expected.csv
printf '%s\n' 'clusters:' '- {id: c1, nodes: [n1, n2, n3], first_item: 1, last_item: 10}' '- {id: c2, nodes: [n4], first_item: 11, last_item: 20}' >a.yaml
echo 'sections: [{name: Basics, testset: a.csv, points: 8}]' >suite.yaml
mkdir ann bob
cp server ann
echo 'node: ./server --id {id} --listen {listen} --data {data}' | tee ann/paxbank.yaml >bob/paxbank.yaml
echo 'build: "false"' >>bob/paxbank.yaml

./client run a.csv || [ $? -eq 1 ]
./client bench --clusters 1 --nodes-per-cluster 1 --duration 1s --warmup 0s --rate 50
./client grade ann bob --suite suite.yaml --sandbox none --slow-machine-ok
# No command reads the pages, and they are large.
tar -czf "$archive" --owner 0 --group 0 --exclude '*.html' --exclude .lock a.* suite.yaml bob results

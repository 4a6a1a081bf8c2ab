# How paxbank builds this bank and starts one of its nodes. It reads this file from the
# directory in which it is started, and fills in {id}, {listen} and {data}.
build: go build -o bin/ .
node: bin/bank --id {id} --listen {listen} --data {data}

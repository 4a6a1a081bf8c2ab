# How paxbank builds this bank and starts one of its nodes. It reads this file from the
# directory in which it is started, and fills in {id}, {listen} and {data}.
build: npm install --prefer-offline --no-audit --no-fund
node: node main.js --id {id} --listen {listen} --data {data}

# How paxbank builds this bank and starts one of its nodes. It reads this file from the
# directory in which it is started, and fills in {id}, {listen} and {data}.
build: java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 Build.java
node: java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp target/quick/classes:target/quick/messages:target/lib/* bank.Main --id {id} --listen {listen} --data {data}
windows: # where ; separates the parts of a class path, and -Xrs lets the client end a node
  node: java -Xrs -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp target/quick/classes;target/quick/messages;target/lib/* bank.Main --id {id} --listen {listen} --data {data}

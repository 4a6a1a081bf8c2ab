package transcript

// This file has the words by which the parts of a usual line are recognised, as keyword spells them.

var (
	// Labels say what the next word is: "Server 1", "account 21", "balance 8".
	nodeLabels  = wordSet("node server replica peer site")
	itemLabels  = wordSet("item dataitem datapoint client account acct acc key id user customer holder record printbalance getbalance")
	valueLabels = wordSet("balance balances bal amount amt value val funds money")
	// otherLabels precede numbers that are no items.
	otherLabels = wordSet("cluster shard set case test seq sequence slot index entry round term view ballot txn tx transaction request block step line option")

	// afterLabel may stand between a label and its name, and beforeValue between a name and its value.
	afterLabel  = wordSet("id item number no # : = - [ (")
	beforeValue = wordSet(": = -> | │ - is has holds have stores shows reports says returns returned response reply replied responded with result now currently usd")
	pairSigns   = wordSet(": = ->")
	opening     = wordSet("( [ {")
	closing     = wordSet(") ] }")
	wrappers    = wordSet("( [ { & some ok optional")
	// afterValue are the words that may follow a balance: "n1: 3 messages" is none.
	afterValue = wordSet("unit units dollars usd coins credits tokens now committed on at in from for and leader follower up down live active inactive alive locked unlocked")

	// The rest of a line after one of notBalances is skipped. So is that after one of protocolWords,
	// unless the line has one of storeWords.
	notBalances   = wordSet("total sum initial insufficient sender receiver latency throughput elapsed")
	protocolWords = wordSet("ballot round term seq sequence prepare promise accept accepted commit committed abort aborted heartbeat election elected " +
		"transfer transaction txn request sending sent calling timeout timer ack vote log wal lock locks listening")
	storeWords = wordSet("balance balances bal db database datastore store state accounts printdb printbalance")
)

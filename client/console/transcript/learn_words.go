package transcript

import "paxbank/internal/lazy/regexp"

// The words of questions and commands hint at what these are for. They only order the proposals and name the commands of
// `type`. A trial run decides.

// Words of questions.
var (
	// argumentWords ask for the rest of a command: "Account id: ".
	argumentWords = regexp.MustCompile(`(?i)item|account|user|client|\bid\b|key|data|shard|node|server|cluster|sender|receiver|amount|file|path|\bset (?:n|id)|sequence`)
	// menuWords ask for a new command: "Your choice: ", "bank> ".
	menuWords = regexp.MustCompile(`(?i)choice|option|command|\bpress\b|>\s*$`)
	// nodeWords make a small number a node and not an item: "Which server? ", "db 2".
	nodeWords = regexp.MustCompile(`(?i)node|server|replica|db|datastore|database`)
	// setWords ask for the number of a set: "Set number: ", "Which test? ".
	setWords = regexp.MustCompile(`(?i)\b(?:set|test ?case) (?:no\b|num|id\b)|\b(?:which|what) (?:set|test)|` + bareSetQuestion)
)

// bareSetQuestion matches "Set:" and "Choose a test case to run (1-9):", and no menu that offers the next set.
const bareSetQuestion = `^\W*(?:(?:please|enter|choose|select|pick|input|type|run|number|of|the|a|test) )*` +
	`(?:set|test ?case)(?: to \w+)?(?: ?[(\[]\d+\D+\d+[)\]])?[\s#:?]*$`

// Words of commands, or of their entries in a menu.
var (
	nextWords    = regexp.MustCompile(`(?i)next|run|process|proceed|continue|start|send|\bgo\b`)
	printWords   = regexp.MustCompile(`(?i)print|show|view|log|perf|status|help|skip`)
	resetWords   = regexp.MustCompile(`(?i)reset|flush|\bclear\b`)
	quitWords    = regexp.MustCompile(`(?i)\b(?:quit|exit|stop|leave|shut ?down)\b`)
	failWords    = regexp.MustCompile(`(?i)fail|crash|kill|down|disconnect|deactivate`)
	recoverWords = regexp.MustCompile(`(?i)recover|revive|restore|\bup\b|\b(?:re)?(?:connect|activate)`)
)

// Words that are typed as arguments.
var (
	clusterName = regexp.MustCompile(`^[cC]\d+$`)
	fileName    = regexp.MustCompile(`\S+\.(?:csv|txt)\b`)
)

package transcript

// mentionRule is one way in which a line names a node, an item or a value. Of a list, the first rule that fits is applied.
type mentionRule struct {
	// examples are answers to a question about item 21. A test checks that this rule reads a part of each.
	examples []string
	fits     func(c cursor) bool
	// read returns the position after the mention, or c.i if it has taken nothing.
	read func(c cursor) int
}

// labelledMentions begin with a word that says what follows.
var labelledMentions = []mentionRule{
	{
		examples: []string{"leader=n1", "Leader: S2"},
		fits:     func(c cursor) bool { return c.key(0) == "leader" && pairSigns[c.key(1)] },
		read:     cursor.skipName,
	}, {
		examples: []string{"Server 1", "node id: 2", "replica 5001", "Server 77"},
		fits:     func(c cursor) bool { return nodeLabels[c.key(0)] },
		read:     cursor.labelledNode,
	}, {
		examples: []string{"Shard ID: 21"},
		fits: func(c cursor) bool {
			return c.key(0) == "shard" && c.key(1) == "id" && c.namesNumber() && c.mayBeAsked()
		},
		read: cursor.asItem,
	}, {
		examples: []string{"Cluster 1", "set #2"},
		fits:     func(c cursor) bool { return otherLabels[c.key(0)] && c.namesNumber() },
		read:     cursor.skipName,
	}, {
		examples: []string{"2. PrintBalance 3. Exit", "2) PrintBalance 3) Exit"}, // the next entry of a menu
		fits: func(c cursor) bool {
			return c.key(0) == "printbalance" && c.namesItem && c.nameAt == c.i+1 && (c.key(2) == "." || c.key(2) == ")")
		},
		read: cursor.skipName,
	}, {
		examples: []string{"[Client 1] Server 2: 8"}, // who writes the line
		fits: func(c cursor) bool {
			inBrackets := c.key(-1) == "[" && c.afterName(1) == "]" && !pairSigns[c.afterName(2)]
			return itemLabels[c.key(0)] && c.namesItem && !c.mayBeAsked() && inBrackets
		},
		read: cursor.skipName,
	}, {
		examples: []string{"account: 21", "Client 22 has 8", "PrintBalance(21)"},
		fits:     func(c cursor) bool { return itemLabels[c.key(0)] && c.namesItem },
		read:     cursor.asItem,
	}, {
		examples: []string{"balance is 8", "Balance of 21: 8", "amount=8"},
		fits:     func(c cursor) bool { return valueLabels[c.key(0)] },
		read:     func(c cursor) int { return c.line.afterValueLabel(c.i) },
	}, {
		examples: []string{"db[21] = 8"},
		fits: func(c cursor) bool {
			return storeWords[c.key(0)] && c.key(1) == "[" && c.namesItem && c.afterName(1) == "]"
		},
		read: cursor.asItem,
	}, {
		examples: []string{"{'status': 'ok', 'result': 8}"},
		fits: func(c cursor) bool {
			return c.key(0) == "result" && pairSigns[c.key(1)] && c.line.asked != 0 && c.line.count[isValue] == 0
		},
		read: func(c cursor) int { return max(c.line.value(c.i+2), c.i) },
	},
}

// bareMentions begin with the name of a node or an item.
var bareMentions = []mentionRule{
	{
		examples: []string{"n1: 8", "2: 8", "S3 -> 8"},
		fits:     func(c cursor) bool { return c.namesNode },
		read:     func(c cursor) int { return c.line.named(term{role: isNode, node: c.node}, c.i+1) },
	}, {
		examples: []string{"24→25: 1", "21 -> 22 (3)", "21 -> 22 amount 3"}, // a transfer
		fits: func(c cursor) bool {
			amountFollows := pairSigns[c.key(3)] || c.key(3) == "(" || valueLabels[c.key(3)] || c.key(4) == "amount"
			return c.namesItem && c.key(1) == "->" && amountFollows
		},
		read: func(c cursor) int { return len(c.line.tokens) },
	}, {
		examples: []string{"(21, 8)", "[21, 8]"},
		fits: func(c cursor) bool {
			opens := c.key(-1) == "(" || c.key(-1) == "["
			closes := c.key(3) == ")" || c.key(3) == "]" && c.key(-2) != ":"
			return c.namesItem && opens && c.key(1) == "," && c.hasNumber(2) && closes
		},
		read: func(c cursor) int { return c.itemWithValue(2) },
	}, {
		examples: []string{"21   8", "Server 1   21   8"}, // a row without a sign
		fits: func(c cursor) bool {
			followsNode := c.i <= 2 && c.line.count[isNode] == 1 && !pairSigns[c.key(-1)]
			return c.namesItem && (c.i == 0 || followsNode) && c.hasNumber(1) && len(c.line.tokens) == c.i+2
		},
		read: func(c cursor) int { return c.itemWithValue(1) },
	}, {
		examples: []string{"A - B - 3"}, // a transfer
		fits: func(c cursor) bool {
			return c.namesItem && !c.numeric() && c.key(-1) == "-" && c.key(1) == "-" && c.line.names.isName(c.line.at(c.i-2).text)
		},
		read: func(c cursor) int { return c.i },
	}, {
		examples: []string{"21 balance 8", "A(7)"},
		fits: func(c cursor) bool {
			return c.namesItem && (valueLabels[c.key(1)] || !c.numeric() && c.line.inBrackets(c.i+1) > 0)
		},
		read: cursor.asItem,
	}, {
		examples: []string{"21: 8", "21 has 8", "A - 7", "21: {n1: 8}"},
		fits: func(c cursor) bool {
			isRange := c.key(1) == "-" && c.numeric() && c.item != c.line.asked
			return c.namesItem && beforeValue[c.key(1)] && !isRange && c.line.beginsBalances(c.line.skip(c.i+1, beforeValue))
		},
		read: cursor.asItem,
	},
}

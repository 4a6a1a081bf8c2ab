package transcript

import "strings"

// commandMaker joins steps into commands. There are two ways to do so, and the learner tries both:
//
//	Choice: 2         withArguments gives [2, {item}], [{item}] and [back]
//	Item: 21          roundTrips gives [2, {item}, back]
//	Item: 22
//	Item: back
type commandMaker struct {
	run   *Run
	names *names
}

// withArguments joins each step with the arguments that the program asked for after it.
func (m commandMaker) withArguments(steps []step) (commands []step) {
	for i, s := range steps {
		if i > 0 && m.isArgument(steps, i) {
			commands[len(commands)-1].extend(&s)
		} else {
			commands = append(commands, s)
		}
	}
	return m.withPlaceholders(commands)
}

// isArgument reports whether a step continues the command of the step before it.
func (m commandMaker) isArgument(steps []step, i int) bool {
	s, previous := &steps[i], &steps[i-1]
	typed, asked := s.typed[0], lastLine(s.before)

	atPrompt := s.question != "" && (s.question == previous.question || s.question == steps[0].question)
	if s.process != previous.process || typed == "" || atPrompt {
		return false
	}
	if s.setLines != nil && isShort(s.before) {
		return true
	}

	wasAnswered := len(m.names.console.Read([]Part{{Text: s.before, Item: m.names.console.accounts.inTestSet(typed)}}, m.names.bank).Balances) > 0
	offersChoices := choices.MatchString(asked) && !argumentWords.MatchString(asked) // unlike "Item (1-9000): "
	if wasAnswered || menuWords.MatchString(asked) || offersChoices {
		return false
	}

	// Two of three signs make an argument.
	item, _ := m.names.item(typed)
	onlyAsks := isShort(s.before) && (s.question != "" || strings.HasSuffix(strings.TrimSpace(asked), ":"))
	asksForOne := argumentWords.MatchString(asked) || setWords.MatchString(asked) && isNumber(typed)
	isItem := m.run.names(item) && (item > 9 || !isNumber(typed)) // one digit is more likely a key of a menu
	return onlyAsks && (asksForOne || isItem) || asksForOne && isItem
}

// isShort reports whether a text is no more than a question with a line or two above it.
func isShort(text string) bool { return strings.Count(strings.TrimSpace(text), "\n") < 3 }

// roundTrips joins the steps from the main menu back to it, through submenus and loops. What is typed again on the way,
// such as a second item, is left out.
func (m commandMaker) roundTrips(steps []step) (commands []step) {
	type turn struct{ question, typed string }
	homes := map[string]int{} // by process
	seen := map[turn]bool{}   // in the present command
	for i, s := range steps {
		home, known := homes[s.process]
		if !known {
			home = homeOf(steps, s.process)
			homes[s.process] = home
		}
		this := turn{s.question, s.typed[0]}
		if item, _ := m.names.item(s.typed[0]); m.run.names(item) && argumentWords.MatchString(lastLine(s.before)) {
			this.typed = ItemPlace
		}

		atHome := i <= home || s.question == steps[home].question
		switch {
		case atHome || s.question == "" || s.process != steps[i-1].process:
			commands = append(commands, s)
			clear(seen)
		case !seen[this]:
			seen[this] = true
			commands[len(commands)-1].extend(&s)
		}
	}
	return m.withPlaceholders(commands)
}

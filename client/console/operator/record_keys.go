package operator

// menuKeys passes single keys from a person to a client that reads such, like a menu whose choice moves with the arrows.
// Otherwise the person's own terminal would hold them back until Enter.
type menuKeys struct {
	listener keyListener // its channels are nil until the client reads single keys
	stop     func()      // or nil
	inChoice bool        // the last line of the recording has only keys so far, and no Enter
}

// listenIfWanted begins to listen once the client reads single keys. editor is nil unless a person types.
func (m *menuKeys) listenIfWanted(editor *lineEditor, client *terminal) {
	if editor == nil || m.stop != nil {
		return
	}
	if endOfFile, known := client.handOverKey(); !known || endOfFile != "" {
		return
	}
	listener, stop := editor.listen()
	*m = menuKeys{listener: *listener, stop: stop}
}

func (m *menuKeys) beginChoice() { m.inChoice = true }
func (m *menuKeys) endChoice()   { m.inChoice = false }

func (m *menuKeys) close() {
	if m.stop != nil {
		m.stop()
	}
}

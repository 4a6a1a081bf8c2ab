package cli

import (
	"io"
	"reflect"
	"strings"

	"github.com/alecthomas/kong"

	"paxbank/client/support/invoked"
)

// parse returns no context if it has printed help or the version.
func parse(args []string, stdout, stderr io.Writer) (*kong.Context, error) {
	helped := false
	parser, err := newParser(grammarFor(args), invoked.Command(), stdout, stderr, func() { helped = true })
	if err != nil {
		return nil, err
	}
	ctx, mistake := parser.Parse(args)
	if helped {
		return nil, nil
	}
	if mistake == nil {
		return ctx, nil
	}

	// The advice may name the flags of other commands.
	whole, err := newParser(&commandLine{}, invoked.Command(), stdout, stderr, func() {})
	if err != nil {
		return nil, err
	}
	return nil, usage("%s", plainUsage(mistake, whole.Model.Node, args))
}

// grammarFor returns the part of commandLine that the arguments need. kong would take a third of the program's start
// to read the flags of all commands.
func grammarFor(args []string) any {
	var fields []reflect.StructField
	isKnown := len(args) == 1 && args[0] == "--version"
	for field := range reflect.TypeFor[commandLine]().Fields() {
		_, isCommand := field.Tag.Lookup("cmd")
		isNamed := isCommand && strings.ToLower(field.Name) == args[0]
		if isNamed || !isCommand {
			fields = append(fields, field)
		}
		isKnown = isKnown || isNamed
	}
	if !isKnown {
		return &commandLine{}
	}
	return reflect.New(reflect.StructOf(fields)).Interface()
}

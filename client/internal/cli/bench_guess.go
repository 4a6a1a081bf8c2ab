package cli

import (
	"fmt"
	"regexp"
	"strings"

	"paxbank/client/bench"
)

var (
	// notANumber is kong's error for the value of a flag that takes a number.
	notANumber  = regexp.MustCompile(`^--([a-z-]+): expected (a float|a valid [0-9]+ bit u?int) but got "([^"]*)"`)
	strayNumber = regexp.MustCompile(`^unexpected argument [0-9]`)
	numberList  = regexp.MustCompile(`^[0-9.]+(,[0-9.]+)*$`)
	// inThousands matches 10,000. It leaves out 100,200, which may as well be a list.
	inThousands = regexp.MustCompile(`^[1-9][0-9]{0,2}(,[0-9]{3})*,0[0-9]{2}(,[0-9]{3})*$`)
	withoutUnit = strings.NewReplacer("%", "", "/s", "", " ", "")
)

// benchNumberAdvice turns an error about a number for bench into the form to write, as for --cross 50% and
// --cross 0,50,100. It returns other errors unchanged.
func benchNumberAdvice(message string) string {
	if strayNumber.MatchString(message) {
		return message + ": to measure each of several values, write --sweep cross=0,50,100"
	}

	parts := notANumber.FindStringSubmatch(message)
	if parts == nil {
		return message
	}
	flag, wantsFloat, typed := parts[1], parts[2] == "a float", parts[3]

	value := strings.Trim(withoutUnit.Replace(typed), ",")
	isList := strings.Contains(value, ",") && !inThousands.MatchString(value)
	switch {
	case !numberList.MatchString(value):
	case isList && new(bench.Command).Sweeps(flag):
		return fmt.Sprintf("--%s takes one number. To measure each of several values, write --sweep %[1]s=%s", flag, value)
	case isList:
		return fmt.Sprintf("--%s takes one number, written without commas", flag)
	case strings.ReplaceAll(value, ",", "") != typed:
		return fmt.Sprintf("--%s takes a plain number: write --%[1]s %s", flag, strings.ReplaceAll(value, ",", ""))
	}

	if wantsFloat {
		return fmt.Sprintf("--%s: %q is not a number", flag, typed)
	}
	return fmt.Sprintf("--%s: %q is not a whole number", flag, typed)
}

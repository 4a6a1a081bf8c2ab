package result

import "fmt"

// CheckLine formats a check on one line: its name, and its message or both values.
func CheckLine(c *Check) string {
	name := c.Source + " " + c.Check
	if c.Target != "" {
		name += " " + c.Target
	}
	if c.Message != "" {
		return name + ": " + c.Message
	}
	return fmt.Sprintf("%s: want %s, got %s", name, c.Expected, c.Actual)
}

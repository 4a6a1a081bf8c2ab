package launch

import "strings"

// terminalVariables returns the variables with which ordinary programs work on a terminal at which nobody sits. They
// replace those of the user's environment env.
func terminalVariables(env []string) []string {
	user := map[string]string{}
	variables := []string{
		"NO_COLOR=1",
		// A pager would wait for a key for ever. Git and systemd prefer their own settings to PAGER.
		"PAGER=cat", "GIT_PAGER=cat", "SYSTEMD_PAGER=cat",
		// For a script that calls less by its name: it ends at the end of the text.
		"LESS=-EFX",
	}

	for _, variable := range env {
		name, value, _ := strings.Cut(variable, "=")
		user[name] = value
		if strings.HasSuffix(name, "_PAGER") || name == "MANPAGER" {
			variables = append(variables, name+"=cat")
		}
	}

	// Scripts use tput when they print to a terminal, and it fails for these types. Editors and CI jobs have them.
	if kind := user["TERM"]; kind == "" || kind == "dumb" || kind == "unknown" {
		variables = append(variables, "TERM=xterm")
	}

	// Gradle would draw its progress bar between the node's lines, for as long as the node runs.
	gradle := strings.TrimSpace("-Dorg.gradle.console=plain " + user["GRADLE_OPTS"])
	return append(variables, "GRADLE_OPTS="+gradle)
}

package build

import (
	"cmp"
	"crypto/sha256"
	"maps"
	"path/filepath"
	"slices"

	"paxbank/client/grade/deps"
	"paxbank/client/grade/disk"
	"paxbank/client/support/sandbox"
	"paxbank/client/support/textfmt"
)

// copyLayout changes when a release needs other files in a built copy.
const copyLayout = 1

// inputs are all that the build of a fresh copy depends on, besides the submission and the registries.
type inputs struct {
	// Hashes has a hash of each input, by its name in a message.
	Hashes map[string]string
	// Programs has a hash of each compiler, and of each program that the build names.
	Programs map[string]string
	// Needs are those of the start commands.
	Needs []string
}

func (c *Copy) inputs() (inputs, error) {
	demands, err := deps.DemandsOf(c.Work, c.Commands.Build, c.startText())
	if err != nil {
		return inputs{}, err
	}
	provided, err := c.Suite.HashProvided()
	if err != nil {
		return inputs{}, err
	}

	tools := sha256.New()
	stampTools(tools, c.Suite.Tools)
	hashes := map[string]string{
		"paxbank's release":              hashOf(copyLayout),
		"the build command":              hashOf(c.Commands.Build),
		"a file beside the project":      cmp.Or(c.Beside, c.Files).Hash,
		"a file that the suite provides": provided,
		"the suite's `python_packages`":  hashOf(c.Suite.PythonPackages),
		"the suite's `downloads`":        hashOf(c.Suite.Downloads),
		"the suite's `env`":              hashOf(c.Suite.Env),
		"a file of the suite's `tools`":  hashOf(tools.Sum(nil)),
		"the kind of processor":          c.Machine.Model,
		"the place of the dependencies":  disk.Abs(c.Dependencies),
	}

	programs := stampsOf(c.Policy(), demands.Words)
	maps.Copy(programs, c.Versions())
	return inputs{Hashes: hashes, Programs: programs, Needs: demands.Needs}, nil
}

// stampsOf returns a hash of each program in the sandbox's PATH that has one of some names.
func stampsOf(policy *sandbox.Policy, names []string) map[string]string {
	stamps := map[string]string{}
	for _, dir := range slices.Backward(shownPath(policy)) {
		for _, name := range names {
			if file := filepath.Join(dir, name); isProgram(file) {
				sum := sha256.New()
				stamp(sum, file)
				stamps[name] = hashOf(sum.Sum(nil))
			}
		}
	}
	return stamps
}

// changeSince says why a build with earlier inputs does not serve, or returns "".
func (now inputs) changeSince(earlier inputs) string {
	if earlier.Hashes == nil {
		return "an earlier release has cached it"
	}
	for _, name := range textfmt.SortedKeys(now.Hashes) {
		if now.Hashes[name] != earlier.Hashes[name] {
			return name + " has changed"
		}
	}
	if need := (deps.Demands{Needs: now.Needs}).Beyond(earlier.Needs); need != "" {
		return "its start now needs `" + need + "`"
	}
	for _, name := range textfmt.SortedKeys(now.Programs) {
		if now.Programs[name] != earlier.Programs[name] {
			return "`" + name + "` has changed on this machine"
		}
	}
	return ""
}

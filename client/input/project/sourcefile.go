package project

import "paxbank/internal/lazy/regexp"

var (
	code  = regexp.MustCompile(`(?i)\.(go|py|java|kt|scala|[cm]?js|ts|rs|c|cc|cpp|cs|rb|exs?|erl|hs|ml|sh|jar)$`)
	build = regexp.MustCompile(`(?i)^(makefile|go\.(mod|work)|package\.json|pom\.xml|cargo\.toml|cmakelists\.txt|build\.gradle(\.kts)?)$`)
)

// IsSourceFile reports whether a file is named as source code or as the file of a build tool.
func IsSourceFile(name string) bool { return code.MatchString(name) || IsBuildFile(name) }

// IsBuildFile reports whether a file is named as that of a build tool.
func IsBuildFile(name string) bool { return build.MatchString(name) }

package ports

import (
	"cmp"
	"slices"
	"strings"
)

// This file keeps the calls within a bank away from the proxy of its machine.

// NoProxyVariables returns the variables that keep calls between local processes away from a proxy that env names.
// The gRPC libraries of Node.js, Python and C++ send calls to loopback through it too.
func NoProxyVariables(env []string) (variables []string) {
	values := map[string]string{}
	hasProxy := false
	for _, e := range env {
		name, value, _ := strings.Cut(e, "=")
		values[name] = value
		isProxy := slices.Contains([]string{"grpc_proxy", "https_proxy", "http_proxy", "all_proxy"}, strings.ToLower(name))
		hasProxy = hasProxy || isProxy && value != ""
	}
	if !hasProxy {
		return nil
	}
	for _, name := range []string{"no_grpc_proxy", "no_proxy", "NO_PROXY"} {
		hosts := cmp.Or(values[name], values["no_proxy"], values["NO_PROXY"])
		if hosts != "*" || name == "no_grpc_proxy" { // * is all hosts, but only alone, and not to gRPC
			hosts = strings.TrimPrefix(hosts+",localhost,127.0.0.1,::1", ",")
		}
		variables = append(variables, name+"="+hosts)
	}
	return variables
}

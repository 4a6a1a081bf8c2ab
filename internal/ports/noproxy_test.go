package ports

import (
	"strings"
	"testing"
)

func TestVariables(t *testing.T) {
	const loopback = "localhost,127.0.0.1,::1"
	for env, want := range map[string]string{
		"A=1 https_proxy=":             "",
		"https_proxy=p no_proxy=":      "no_grpc_proxy=L no_proxy=L NO_PROXY=L",
		"HTTP_PROXY=p NO_PROXY=a":      "no_grpc_proxy=a,L no_proxy=a,L NO_PROXY=a,L",
		"grpc_proxy=p no_grpc_proxy=b": "no_grpc_proxy=b,L no_proxy=L NO_PROXY=L",
		"https_proxy=p no_proxy=*":     "no_grpc_proxy=*,L no_proxy=* NO_PROXY=*",
	} {
		got := strings.Join(NoProxyVariables(strings.Fields(env)), " ")
		if want = strings.ReplaceAll(want, "L", loopback); got != want {
			t.Errorf("%s: nodes get %q, want %q", env, got, want)
		}
	}
}

package sandbox

import "testing"

func TestNamedIn(t *testing.T) {
	outputs := map[string]string{
		"io_uring_queue_init failed":                                "io_uring",
		"at io.netty.IOUringEventLoop.<init>":                       "io_uring",
		"  fd = os.memfd_create('x')\nOSError: [Errno 38] Function": "memfd_create",
		"storage: files (to do: io_uring)\nNameError: name 'prot'":  "",
		"  io_uring.init(8)\nOSError: [Errno 38]":                   "io_uring",
		"TypeError: log.splice is not a function":                   "",
		"in add_key\nKeyError: 3":                                   "",
		"amount: function not implemented":                          "",
	}
	for _, call := range DeniedCalls {
		outputs[call.Name+": "+call.Errno.Error()] = call.family()
	}
	for output, want := range outputs {
		if got := DeniedCallIn(output); got != want {
			t.Errorf("%q: got %q, want %q", output, got, want)
		}
	}
}

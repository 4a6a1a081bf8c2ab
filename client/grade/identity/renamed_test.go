package identity

import "testing"

func TestUnnumbered(t *testing.T) {
	const id = "7f3c2a10-5b6d-4e8f-9a01-23456789abcd"
	for name, want := range map[string]string{
		"Node-7.java": "Node.java", "Node-" + id + ".java": "Node.java", "Makefile-" + id: "Makefile",
		"bank-2.pb.go": "bank.pb.go", "bank.pb-2.go": "bank.pb.go", "app-" + id + ".test.js": "app.test.js",
		"node-1-2.py": "node-1.py", ".env-1.env": ".env", "v1.2-3.sh": "v1.2.sh",
		"lib-3.2.jar": "lib-3.2.jar", "lab-2026.py": "lab-2026.py", "-1.go": "-1.go",
	} {
		if got := Unnumbered(name); got != want {
			t.Errorf("%s: %s, want %s", name, got, want)
		}
	}
}

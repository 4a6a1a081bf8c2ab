package grade_test

import "testing"

func recording(flags string) setup {
	return file("t.expected.csv", "1,balance,2,13,3\n# For the bank: "+flags+"\n")
}

const builtInBank = "--clusters 3 --nodes-per-cluster 3 --items 9000 --initial-balance 10"

// Release 0.12.0 wrote these keys. A key is the hash of all parts by their names, so a change of any part fails here,
// and would make every stored class run again. A new rule must have the zero value unless a suite sets it.
func TestFingerprintsOfAReleaseStayValid(t *testing.T) {
	recorded := recording(builtInBank + " --no-keep-state")
	typing := byConsole.with(file("c.yaml", "start: sh bank.sh\nprompt: '> '\ntype: {transfer: 'send {from} {to} {amount}'}\nask: [show]\n"))

	for name, c := range map[string]struct {
		setup setup
		key   string
	}{
		"nodes": {
			setup{},
			"215985df996973adc700ccc1329a32c60d25235647df670cc7063c7245ea8eeb",
		},
		"all rules": {
			setup{section: map[string]string{"order": "serial", "fault": "kill", "semantics": "strict", "deadline": "17s"}},
			"ee9944ab04aee42b11497bced78e5a8806d0b7c03ba547e4dc2ea3466207d640",
		},
		"the suite's semantics": {
			top("semantics", "strict"),
			"af87a5d6e59bc55a3ec22cfcbd77c18b8337f50a4bad6dc00f2bd140bced898d",
		},
		"the rules of a course": {
			file("t.course.yaml", "{order: free, semantics: strict, fault: kill, delay: 5ms, sets: kept}"),
			"02c50de09b94cd29d72d98a5f69087a27622396b6e6095031107346a8aa8d2ae",
		},
		"a recorded bank": {
			recorded,
			"215985df996973adc700ccc1329a32c60d25235647df670cc7063c7245ea8eeb",
		},
		"a course before the record": {
			recorded.with(top("course", "course.yaml")),
			"dc5d4645b3f1e96049f3552cc8a2c6bebe982e6b02c977c9c0d0cc461f33c491",
		},
		"generated sets": {
			generated,
			"0261eeb5e74ced38b5ca4a012d5c7eb68fbd42319af0664b73a2a517d8201f7a",
		},
		"a console": {
			byConsole,
			"d18a6cc9d1ac5b51f18761318107896c631d4f3d430ad15c2d825a68f8864e30",
		},
		"a console with rules": {
			byConsole.with(setup{section: map[string]string{"order": "conflict", "fault": "kill", "deadline": "9s"}}),
			"a4b97833c59e3d526c69f40b002511d9d891d63932e70d63ff7b7c13340dec2e",
		},
		"a console whose test set needs kill": {
			byConsole.with(file("t.course.yaml", "fault: kill")),
			"a53f6dff78f58a6cc47a1e5e6984da68fccc951a53582fcb277c93b180703b68",
		},
		"a console by staff": {
			top("consoles", "descriptions"),
			"d18a6cc9d1ac5b51f18761318107896c631d4f3d430ad15c2d825a68f8864e30",
		},
		"typed at once": {
			typing.with(section("order", "free")),
			"c64da3270810c1f8ade1c74855f20195e74920fe7eb1bd68e426156a72c8aa5c",
		},
	} {
		now := usual().with(c.setup).read(t)
		if got := now.print.Key(); got != c.key {
			t.Errorf("%s: the key is %s, and was %s. Its parts are %+v", name, got, c.key, now.print)
		}
	}
}

func TestARecordedBankIsPartOfTheFingerprint(t *testing.T) {
	before := usual().read(t)
	for _, flags := range []string{builtInBank + " --keep-state", "--clusters 4 --nodes-per-cluster 3 --items 9000 --initial-balance 10"} {
		if now := usual().with(recording(flags)).read(t); now.print.Key() == before.print.Key() {
			t.Errorf("a result for the built-in bank also holds for %s", flags)
		}
	}
}

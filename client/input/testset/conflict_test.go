package testset

import (
	"strings"
	"testing"
)

func TestAMergeConflictIsNamed(t *testing.T) {
	const file = "Set Number,Check,Target,Expected\n1,balance,1,7\n" +
		"<<<<<<< HEAD\n1,balance,2,13\n=======\n1,balance,2,14\n>>>>>>> theirs\n"
	_, err := ParseExpected("t.expected.csv", []byte(file))
	if err == nil || !strings.Contains(err.Error(), ":3:1: a merge conflict begins here") {
		t.Errorf("got %v", err)
	}
}

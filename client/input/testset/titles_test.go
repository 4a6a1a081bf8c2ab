package testset

import "testing"

func TestATitleThatBeginsLikeACommentIsRemoved(t *testing.T) {
	data := []byte("Title,Set,Transactions\n# a comment, too\n#1 a read,1,(1)\n")
	file, err := Parse("t.csv", data)
	if err != nil {
		t.Fatal(err)
	}
	if got := string(WithoutTitleColumn(file, data)); got != "Set,Transactions\n# a comment, too\n1,(1)\n" {
		t.Errorf("got %q", got)
	}
}

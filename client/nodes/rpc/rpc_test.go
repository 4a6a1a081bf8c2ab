package rpc

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

func TestEach(t *testing.T) {
	seen := make([]string, 3)
	err := Each([]string{"n1", "n2", "n3"}, func(i int, id string) error {
		seen[i] = id
		if i > 0 {
			return errors.New(id)
		}
		return nil
	})
	if err == nil || err.Error() != "n2" || !slices.Equal(seen, []string{"n1", "n2", "n3"}) {
		t.Errorf("got %v after %q, want the first error in order", err, seen)
	}
}

func TestAwait(t *testing.T) {
	polls := 0
	err := Await(t.Context(), time.Minute, time.Microsecond, func(context.Context) (bool, string) {
		polls++
		return polls == 3, "three polls"
	})
	if err != nil || polls != 3 {
		t.Errorf("%v after %d polls", err, polls)
	}

	// The condition that an interrupted poll reports is ignored.
	err = Await(t.Context(), 4*endMargin, time.Microsecond, func(ctx context.Context) (bool, string) {
		if CutShort(ctx) {
			return false, "an answer"
		}
		return false, "a leader"
	})
	if late, ok := errors.AsType[*TimeoutError](err); !ok || late.Waiting != "a leader" || err.Error() != "timed out after 20ms waiting for a leader" {
		t.Errorf("got %v", err)
	}

	ctx, cancel := context.WithCancel(t.Context())
	err = Await(ctx, time.Minute, time.Microsecond, func(context.Context) (bool, string) {
		cancel()
		return false, "nothing"
	})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("after an interrupt: %v", err)
	}
}

func TestRefused(t *testing.T) {
	for _, c := range []struct {
		err     error
		refused bool
	}{
		{status.Error(codes.Unavailable, "refused: disconnected"), true},
		{status.Error(codes.Unavailable, "disconnected"), false},
		{status.Error(codes.Internal, "refused: disconnected"), false},
		{fmt.Errorf("refused: disconnected"), false},
	} {
		if _, refused := Refused(c.err); refused != c.refused {
			t.Errorf("%v: refused is %t", c.err, refused)
		}
	}
}

func TestExplain(t *testing.T) {
	word := func(code codes.Code, message string) string { return code.String() + " " + message }
	for _, c := range []struct {
		err  error
		want string
	}{
		{errors.New("no such file"), "no such file"},
		{status.Error(codes.Internal, "x"), "Internal x"},
		{fmt.Errorf("node n1: Reset: %w", status.Error(codes.Internal, "x")), "node n1: Reset: Internal x"},
		{status.Error(codes.DeadlineExceeded, "x"), "no answer in time"},
	} {
		if got := Explain(c.err, word); got != c.want {
			t.Errorf("%v: got %q, want %q", c.err, got, c.want)
		}
	}
}

package main

import (
	"errors"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
)

// TestRecordDuring: recording starts with the first client and ends with the last.
func TestRecordDuring(t *testing.T) {
	var recorded []int
	inside, leave := make(chan bool), make(chan bool)
	h := recordDuring(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		inside <- true
		<-leave
	}), func(on int) { recorded = append(recorded, on) })
	done := make(chan bool)
	ask := func() {
		h.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "/?seconds=1", nil))
		done <- true
	}
	go ask()
	<-inside
	go ask()
	<-inside
	for range 2 {
		leave <- true
		<-done
	}
	if want := []int{1, 1, 1, 0}; !slices.Equal(recorded, want) {
		t.Errorf("recording was set to %v, want %v", recorded, want)
	}
}

func TestReady(t *testing.T) {
	for want, whyNot := range map[string]error{"ready": nil, "busy": errors.New("busy")} {
		w := httptest.NewRecorder()
		ready(w, whyNot)
		if got := strings.TrimSpace(w.Body.String()); !strings.HasSuffix(got, want) || (w.Code == http.StatusOK) != (want == "ready") {
			t.Errorf("status %d, %q, want %q", w.Code, got, want)
		}
	}
}

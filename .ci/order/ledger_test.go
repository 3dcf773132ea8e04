package main

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

var (
	added     = event{Kind: "added", ID: "7", Serial: 1}
	ran       = event{Kind: "ran", ID: "7", Serial: 1}
	completed = event{Kind: "completed", ID: "7"}
)

func TestEachWrongFateOfAJobIsAFailure(t *testing.T) {
	for wanted, events := range map[string][]event{
		"never ran":     {added, completed},
		"not completed": {added, ran},
		"stuck":         {added, ran, completed, {Kind: "left", ID: "8"}},
		"id of another": {added, ran, completed, {Kind: "added", ID: "7", Serial: 2}},
		"refused":       {{Kind: "not added", Serial: 1, Error: "TRYAGAIN no quorum"}, ran},
		"only 0 of 1":   {},
	} {
		if failures := newLedger(events).failures(1); !strings.Contains(fmt.Sprint(failures), wanted) {
			t.Errorf("got %v, wanted %q", failures, wanted)
		}
	}
}

func TestASecondRunIsCountedWithItsCause(t *testing.T) {
	again := event{Kind: "ran", ID: "7", Serial: 1, Stalls: 1, At: time.Unix(1, 0)}
	l := newLedger([]event{added, ran, {Kind: "finished", Serial: 1, Error: "UNKNOWN"}, again, completed})
	count, causes := l.repeats(func(time.Time) string { return "kill" })
	if count != 1 || causes["after kill: its lock expired; its first completion got: UNKNOWN"] != 1 || l.failures(1) != nil {
		t.Error(causes, l.failures(1))
	}
}

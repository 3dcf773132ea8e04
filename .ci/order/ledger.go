package main

import (
	"fmt"
	"time"
)

// An event is a line of jobs.js. Each call of add() has its own serial, whatever id BullMQ draws for it.
type event struct {
	Kind, ID, Error string
	Serial, Stalls  int
	At              time.Time
}

// A ledger knows what has become of each job.
type ledger struct {
	added, notAdded []event
	runs, finishes  map[int][]event
	isCompleted     map[string]bool
	left            []string
}

func newLedger(events []event) *ledger {
	l := &ledger{runs: map[int][]event{}, finishes: map[int][]event{}, isCompleted: map[string]bool{}}
	for _, e := range events {
		switch e.Kind {
		case "added":
			l.added = append(l.added, e)
		case "not added":
			l.notAdded = append(l.notAdded, e)
		case "ran":
			l.runs[e.Serial] = append(l.runs[e.Serial], e)
		case "finished":
			l.finishes[e.Serial] = append(l.finishes[e.Serial], e)
		case "completed":
			l.isCompleted[e.ID] = true
		case "left":
			l.left = append(l.left, e.ID)
		}
	}
	return l
}

func (l *ledger) failures(wanted int) (failures []string) {
	ids := map[string][]string{"are stuck or have failed": l.left}
	blame := func(what, id string) { ids[what] = append(ids[what], id) }
	isTaken := map[string]bool{}
	for _, job := range l.added {
		if isTaken[job.ID] {
			blame("got the id of another job", job.ID)
		}
		isTaken[job.ID] = true
		if len(l.runs[job.Serial]) == 0 {
			blame("never ran", job.ID)
		} else if !l.isCompleted[job.ID] {
			blame("ran, but are not completed", job.ID)
		}
	}
	for _, job := range l.notAdded {
		if runs := l.runs[job.Serial]; len(runs) > 0 && outcomeOf(job.Error) == refused {
			blame("ran although they were refused", runs[0].ID)
		}
	}
	for _, what := range names(ids) {
		if count := len(ids[what]); count > 0 {
			failures = append(failures, fmt.Sprintf("%d jobs %s, such as %v", count, what, ids[what][:min(count, 10)]))
		}
	}
	if len(l.added) < wanted {
		failures = append(failures, fmt.Sprintf("only %d of %d jobs were added", len(l.added), wanted))
	}
	return failures
}

// repeats counts the jobs that ran more than once, in all and by their cause.
func (l *ledger) repeats(faultAt func(time.Time) string) (count int, causes map[string]int) {
	causes = map[string]int{}
	for serial, runs := range l.runs {
		if len(runs) < 2 {
			continue
		}
		at, finish := runs[1].At, "had no reply"
		if ends := l.finishes[serial]; len(ends) > 0 && ends[0].At.Before(runs[1].At) {
			at, finish = ends[0].At, "was acknowledged"
			if ends[0].Error != "" {
				finish = "got: " + generalize(ends[0].Error)
			}
		}
		how := "given out again without a stall"
		if runs[1].Stalls > runs[0].Stalls {
			how = "its lock expired"
		} else if runs[1].Stalls < runs[0].Stalls {
			how = "an earlier delivery arrived after its lock had expired"
		}
		causes[fmt.Sprintf("after %s: %s; its first completion %s", faultAt(at), how, finish)]++
		count++
	}
	return count, causes
}

func (l *ledger) print(faultAt func(time.Time) string) {
	count, causes := l.repeats(faultAt)
	fmt.Printf("\nBullMQ: %d jobs added, %d further calls of add() failed, %d jobs ran, %d of them more than once\n",
		len(l.added), len(l.notAdded), len(l.runs), count)
	printCounts(causes)
}

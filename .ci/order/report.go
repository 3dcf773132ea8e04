package main

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"
)

type line struct {
	at   time.Duration
	text string
}

// A tally is what the clients of the other nodes have seen in the rounds of one kind of fault.
type tally struct {
	commands int
	longest  []time.Duration // of each round
	errors   map[string]int
}

// A report collects the figures and failures of a run.
type report struct {
	sync.Mutex
	notes           []line
	faults          []line
	failures        []string
	tallies         map[string]*tally
	acknowledged    map[string]int // for each command that was sent
	open, histories int
	longestCheck    time.Duration
}

func newReport() *report {
	return &report{tallies: map[string]*tally{}, acknowledged: map[string]int{}}
}

func (r *report) note(format string, arguments ...any) {
	r.Lock()
	defer r.Unlock()
	note := line{now(), fmt.Sprintf(format, arguments...)}
	r.notes = append(r.notes, note)
	fmt.Println(stamp(note.at), note.text)
}

// fail makes the run fail, unless the error is nil.
func (r *report) fail(err error) {
	if err != nil {
		r.Lock()
		defer r.Unlock()
		r.addFailure(err.Error())
	}
}

func (r *report) addFailure(text string) {
	if !slices.Contains(r.failures, text) {
		r.failures = append(r.failures, text)
		fmt.Println("not ok:", text)
	}
}

// withNotes merges the lines with the faults since that time.
func (r *report) withNotes(lines []line, since time.Duration) string {
	r.Lock()
	defer r.Unlock()
	for _, note := range r.notes {
		if note.at >= since {
			lines = append(lines, line{note.at, "** " + strings.TrimSpace(note.text)})
		}
	}
	slices.SortStableFunc(lines, func(a, b line) int { return cmp.Compare(a.at, b.at) })
	var text strings.Builder
	for _, l := range lines {
		fmt.Fprintln(&text, "   ", stamp(l.at), l.text)
	}
	return text.String()
}

var numbers = regexp.MustCompile(`[0-9a-f]{16,}|[0-9]+`)

// generalize makes errors equal that differ only in numbers.
func generalize(errorText string) string { return numbers.ReplaceAllString(errorText, "#") }

func (r *report) count(played *round) {
	r.Lock()
	defer r.Unlock()
	t := cmp.Or(r.tallies[played.fault], &tally{errors: map[string]int{}})
	r.tallies[played.fault] = t
	r.faults = append(r.faults, line{played.struck, played.fault})
	var longest time.Duration
	var failed []*operation
	for _, h := range played.histories {
		for _, op := range h.operations {
			r.countOutcome(op)
			if op.answered >= played.struck && slices.Contains(played.others, op.slot) {
				t.commands++
				longest = max(longest, op.answered-op.sent)
				if op.outcome >= refused {
					t.errors[generalize(op.reply)]++
					failed = append(failed, op)
				}
			}
		}
	}
	t.longest = append(t.longest, longest)
	if len(failed) > 0 && !played.hasSecondFault {
		r.addFailure(fmt.Sprintf("clients of the other nodes got %d errors in round %d (%s), such as from %s %s",
			len(failed), played.number, played.fault, stamp(failed[0].sent), failed[0].line().text))
	}
}

// faultAt names the last fault that began before that time.
func (r *report) faultAt(at time.Time) string {
	r.Lock()
	defer r.Unlock()
	for _, fault := range slices.Backward(r.faults) {
		if fault.at <= at.Sub(began) {
			return fault.text
		}
	}
	return "no fault"
}

func (r *report) countOutcome(op *operation) {
	count := r.acknowledged[op.name]
	switch {
	case op.outcome == acknowledged:
		count++
	case op.outcome == unexpected:
		r.addFailure("an unexpected error: " + generalize(op.reply))
	case op.isOpen():
		r.open++
	}
	r.acknowledged[op.name] = count
}

func (r *report) countCheck(length time.Duration) {
	r.Lock()
	defer r.Unlock()
	r.histories++
	r.longestCheck = max(r.longestCheck, length)
}

// demandEachCommand keeps a server from passing that refuses all scripts, or aborts all transactions.
func (r *report) demandEachCommand() {
	r.Lock()
	defer r.Unlock()
	for _, name := range names(r.acknowledged) {
		if r.acknowledged[name] == 0 {
			r.addFailure(fmt.Sprintf("%q was never acknowledged", name))
		}
	}
}

func (r *report) summarize() (hasPassed bool) {
	r.Lock()
	defer r.Unlock()
	fmt.Println("\nClients of the other nodes, from a fault to the end of its round:")
	for _, fault := range names(r.tallies) {
		t := r.tallies[fault]
		slices.Sort(t.longest)
		fmt.Printf("%-9s %3d rounds, %7d commands, the longest %.2f s (in the median round %.2f s)\n",
			fault, len(t.longest), t.commands, slices.Max(t.longest).Seconds(), t.longest[len(t.longest)/2].Seconds())
		printCounts(t.errors)
	}
	total := 0
	for _, count := range r.acknowledged {
		total += count
	}
	fmt.Printf("%d histories, with %d acknowledged commands and %d unanswered writes. The longest check took %.2f s.\n",
		r.histories, total, r.open, r.longestCheck.Seconds())
	for _, failure := range r.failures {
		fmt.Println("not ok:", failure)
	}
	return len(r.failures) == 0
}

func printCounts(counts map[string]int) {
	for _, text := range names(counts) {
		fmt.Printf("    %5d x %s\n", counts[text], text)
	}
}

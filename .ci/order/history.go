package main

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// An operation is a command that a client has sent, and what became of it.
type operation struct {
	command
	slot           int
	sent, answered time.Duration
	reply          string
	outcome        outcome
}

// isOpen tells whether the operation can still change its keys.
func (o *operation) isOpen() bool { return o.outcome >= unknown && !o.isRead }

// shows tells whether the reply has the value of that write.
func (o *operation) shows(write *operation) bool {
	value, _, _ := strings.Cut(write.value, " ")
	return o.outcome == acknowledged && slices.Contains(strings.Fields(o.reply), value)
}

func (o *operation) line() line {
	return line{o.sent, fmt.Sprintf("to %s node %d: %s %s -> %.160q", stamp(o.answered), o.slot, o.name, o.value, o.reply)}
}

func describe(operations []*operation) (lines []line) {
	for _, op := range operations {
		lines = append(lines, op.line())
	}
	return lines
}

// A history is all operations on the keys that one workload has in one round.
type history struct {
	sync.Mutex
	name       string
	workload   workload
	values     atomic.Int64
	operations []*operation
	// Its clients only read any more.
	rests atomic.Bool
}

func (h *history) newValue() string { return fmt.Sprint("v", h.values.Add(1)) }

func (h *history) add(op *operation) {
	h.Lock()
	defer h.Unlock()
	h.operations = append(h.operations, op)
}

// writesSince counts the acknowledged writes that were sent to these nodes after that time.
func (h *history) writesSince(since time.Duration, slots []int) (count int) {
	h.Lock()
	defer h.Unlock()
	for _, op := range h.operations {
		if op.outcome == acknowledged && !op.isRead && op.sent > since && slices.Contains(slots, op.slot) {
			count++
		}
	}
	return count
}

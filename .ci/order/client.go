package main

import (
	"math/rand/v2"
	"slices"
	"time"
)

// Each unanswered write can double the work of Porcupine. After this many, a client only reads until the fault ends.
const maxUnanswered = 2

// A client sends the commands of one history to one node, one at a time.
type client struct {
	connection
	history    *history
	slot       int
	unanswered int
}

func (c *client) act() {
	if c.unanswered >= maxUnanswered || c.history.rests.Load() {
		c.read()
		return
	}
	steps := c.history.workload.steps
	steps[rand.N(len(steps))](c, c.history.newValue())
}

func (c *client) read() bool {
	_, isAcknowledged := c.do(c.history.workload.read)
	return isAcknowledged
}

func (c *client) do(cmd command) (reply string, isAcknowledged bool) {
	var requests [][]string
	for _, words := range cmd.requests {
		words = slices.Clone(words)
		for i, word := range words {
			if word == keyA || word == keyB {
				words[i] = c.history.name + word
			}
		}
		requests = append(requests, words)
	}
	op := &operation{command: cmd, slot: c.slot, sent: now()}
	op.reply, op.outcome = c.call(requests...)
	op.answered = now()
	c.history.add(op)
	if op.isOpen() {
		c.unanswered++
	}
	if op.outcome >= refused {
		// A new connection has no WATCH left over.
		c.close()
		time.Sleep(200 * time.Millisecond)
	}
	return op.reply, op.outcome == acknowledged
}

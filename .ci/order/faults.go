package main

import (
	"slices"
	"syscall"
	"time"
)

// Each of the faults strikes the victim of a round, and returns when it has ended.
var faults = map[string]func(*round) error{
	"none":      func(r *round) error { r.others = r.cluster.members(); return nil },
	"kill":      func(r *round) error { return r.restart(syscall.SIGKILL) },
	"restart":   func(r *round) error { return r.restart(syscall.SIGTERM) },
	"pause":     (*round).pause,
	"reset":     (*round).reset,
	"join":      (*round).joinAndLeave,
	"cut-kill":  func(r *round) error { return r.cutAndKill(r.victim) },
	"cut-other": func(r *round) error { return r.cutAndKill(r.others[0]) },
	"cut-all":   func(r *round) error { return r.cutAndKill(r.cluster.members()...) },
	"kill-all":  (*round).killAll,
	"cut": func(r *round) error {
		return r.cut(func(f flow) bool { return f.touches(r.victim) })
	},
	"partial": func(r *round) error {
		r.report.note("  the nodes %d and %d do not reach each other", r.victim, r.others[0])
		return r.cut(func(f flow) bool { return f.touches(r.victim) && f.touches(r.others[0]) })
	},
	"one-way": func(r *round) error {
		if r.random.IntN(2) == 0 {
			r.report.note("  nothing arrives from node %d", r.victim)
			return r.cut(func(f flow) bool { return f.from == r.victim })
		}
		r.report.note("  nothing arrives at node %d", r.victim)
		return r.cut(func(f flow) bool { return f.to == r.victim })
	},
	"firewall": func(r *round) error {
		caller, called := r.others[0], r.victim
		if r.random.IntN(3) == 0 {
			caller, called = called, caller
		}
		r.report.note("  node %d cannot call node %d", caller, called)
		return r.cut(func(f flow) bool { return f.caller == caller && f.touches(called) })
	},
}

// targets are the processes of the victim. If it has two, a fault strikes either or both.
func (r *round) targets() []*process {
	all := r.cluster.processesOf(r.victim)
	if at := r.random.IntN(3); r.split && at < len(all) {
		r.report.note("  only %s is struck", all[at].name)
		return all[at : at+1]
	}
	return all
}

func (r *round) restart(signal syscall.Signal) error {
	for _, p := range r.targets() {
		if err := stop(signal, p); err != nil {
			return err
		}
	}
	r.hold()
	r.report.note("  node %d starts", r.victim)
	return r.cluster.start(r.victim)
}

func (r *round) pause() error {
	targets := r.targets()
	if err := signalAll(syscall.SIGSTOP, targets); err != nil {
		return err
	}
	r.hold()
	r.report.note("  node %d goes on", r.victim)
	return signalAll(syscall.SIGCONT, targets)
}

// cutAndKill cuts the victim off, and later kills these nodes. The cut ends before they start again.
func (r *round) cutAndKill(slots ...int) error {
	isCut := func(f flow) bool { return f.touches(r.victim) }
	r.cluster.network.holdBack(isCut)
	r.hold()
	if err := r.kill(slots); err != nil {
		return err
	}
	r.cluster.network.reset(isCut)
	r.cluster.network.holdBack(nil)
	return r.cluster.start(slots...)
}

func (r *round) killAll() error {
	if err := r.kill(r.cluster.members()); err != nil {
		return err
	}
	return r.cluster.start(r.cluster.members()...)
}

func (r *round) kill(slots []int) error {
	r.hasSecondFault = !slices.Equal(slots, []int{r.victim})
	r.report.note("  the nodes %v are killed, and start again", slots)
	return stop(syscall.SIGKILL, r.cluster.processesOf(slots...)...)
}

func (r *round) cut(isCut func(flow) bool) error {
	r.cluster.network.holdBack(isCut)
	r.hold()
	if r.random.IntN(2) == 0 {
		r.report.note("  the cut ends, and %d connections are reset", r.cluster.network.reset(isCut))
	} else {
		r.report.note("  the cut ends, and what was sent arrives")
	}
	r.cluster.network.holdBack(nil)
	return nil
}

func (r *round) reset() error {
	for range 1 + r.random.IntN(3) {
		r.pace.burst()
		count := r.cluster.network.reset(func(f flow) bool { return f.touches(r.victim) })
		r.report.note("  %d connections are reset", count)
		time.Sleep(r.between(0, time.Second))
	}
	return nil
}

// joinAndLeave replaces the victim with a new node. The cluster decides when partitions move, so the bursts repeat.
func (r *round) joinAndLeave() error {
	slot, err := r.cluster.join()
	if err != nil {
		return err
	}
	r.report.note("  node %d joins", slot)
	withBursts := func(condition func() bool) func() bool {
		return func() bool {
			if r.pace.sinceBurst() > 2*time.Second {
				r.pace.burst()
			}
			return condition()
		}
	}
	hasJoined := func() bool { return r.cluster.hasPartitions(slot) && r.cluster.isWhole() }
	if err := await("the new node has its partitions", 3*patience, withBursts(hasJoined)); err != nil {
		return err
	}
	r.report.note("  node %d leaves", r.victim)
	leaving := r.cluster.processesOf(r.victim)
	if err := r.cluster.leave(r.victim); err != nil {
		return err
	}
	if err := await("the node has left", 3*patience, withBursts(leaving[0].hasEnded.Load)); err != nil {
		return err
	}
	if err := stop(syscall.SIGKILL, leaving[1:]...); err != nil {
		return err
	}
	r.cluster.slots[r.victim] = nil
	r.report.note("  node %d has left", r.victim)
	return nil
}

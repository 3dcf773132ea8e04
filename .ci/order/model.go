package main

import (
	"cmp"
	"hash/maphash"
	"math"
	"slices"

	"github.com/anishathalye/porcupine"
)

// The inputs of the model are the acknowledged operations, and these.
type (
	// theEnd is the last input, and the state after it. Open writes that never take effect are ordered after it.
	theEnd struct{}
	// An openWrite takes effect at any time after it was sent, or never.
	openWrite struct {
		*operation
		// It has a value that no reply shows.
		isUnseen bool
		// Equal writes can stand in for each other, so it is enough to try them in the order of their sending.
		bit, earlierEqual uint64
	}
)

// A world is the keys, and the open writes that have taken effect.
type world struct {
	state
	done   uint64
	unseen int
}

var hashSeed = maphash.MakeSeed()

// singleServer is the model. It lets at most maxUnseen of the unseen writes take effect. A brief lease can expire
// before any input, and then stays expired.
func singleServer(maxUnseen int) porcupine.Model {
	model := porcupine.NondeterministicModel{
		Init: func() []any { return []any{world{}} },
		Hash: func(w any) uint64 { return maphash.Comparable(hashSeed, w) },
		Step: func(before, input, _ any) []any {
			if w, goesOn := before.(world); goesOn {
				next := w.after(input, maxUnseen)
				if w.b == soon {
					w.state = state{}
					next = append(next, w.after(input, maxUnseen)...)
				}
				return next
			}
			return []any{theEnd{}}
		},
	}
	return model.ToModel()
}

func (w world) after(input any, maxUnseen int) []any {
	switch input := input.(type) {
	case *operation:
		if next, reply := input.apply(w.state); reply == input.reply {
			return w.with(next)
		}
	case openWrite:
		w.done |= input.bit
		if input.isUnseen {
			w.unseen++
		}
		if w.unseen <= maxUnseen && input.earlierEqual&^w.done == 0 {
			return w.with(input.effects(w.state)...)
		}
	case theEnd:
		return []any{theEnd{}}
	}
	return nil
}

func (w world) with(states ...state) (worlds []any) {
	for _, s := range states {
		worlds = append(worlds, world{s, w.done, w.unseen})
	}
	return worlds
}

func (o openWrite) effects(s state) []state {
	if next, _ := o.apply(s); next != s {
		return []state{next}
	}
	// A write that would change nothing may as well never happen.
	return nil
}

// forPorcupine leaves out what was refused or aborted, so nothing explains an effect of that.
func forPorcupine(operations []*operation) []porcupine.Operation {
	all := []porcupine.Operation{{Input: theEnd{}, Call: math.MaxInt64 - 1, Return: math.MaxInt64 - 1}}
	bit, equal := uint64(1), map[string]uint64{}
	bySending := func(a, b *operation) int { return cmp.Compare(a.sent, b.sent) }
	for _, op := range slices.SortedFunc(slices.Values(operations), bySending) {
		sent := int64(op.sent)
		if op.outcome == acknowledged {
			all = append(all, porcupine.Operation{Input: op, Call: sent, Return: int64(op.answered)})
		} else if op.isOpen() {
			isSeen := slices.ContainsFunc(operations, func(other *operation) bool { return other.shows(op) })
			write := openWrite{op, op.value != "" && !isSeen, bit, equal[op.name+op.value]}
			equal[op.name+op.value] |= bit
			bit <<= 1
			all = append(all, porcupine.Operation{Input: write, Call: sent, Return: math.MaxInt64})
		}
	}
	return all
}

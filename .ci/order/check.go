package main

import (
	"cmp"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/anishathalye/porcupine"
)

var (
	errIllegal   = errors.New("is not linearizable")
	errUndecided = errors.New("is undecided, because Porcupine has timed out")
	errEmpty     = errors.New("has no acknowledged operation")
)

// check returns no error only if Porcupine has found an order. The excerpt shows where its search has ended.
func check(operations []*operation, timeout time.Duration) (excerpt []line, err error) {
	if !slices.ContainsFunc(operations, func(op *operation) bool { return op.outcome == acknowledged }) {
		return nil, errEmpty
	}
	all, explaining := forPorcupine(operations), singleServer(0)
	err = errIllegal
	// Few unseen writes have taken effect, and trying all their orders is slow. So stricter models come first.
	for _, maxUnseen := range []int{0, 1, 2, math.MaxInt} {
		model := singleServer(maxUnseen)
		result := porcupine.CheckOperationsTimeout(model, all, timeout)
		if result == porcupine.Ok {
			return nil, nil
		}
		if result != porcupine.Illegal {
			err = errUndecided
			break
		}
		explaining = model
	}
	_, info := porcupine.CheckOperationsVerbose(explaining, all, timeout/4)
	return excerptOf(operations, info.PartialLinearizationsOperations()[0]), err
}

// excerptOf shows the first reply that none of the partial orders explains, with the replies around it, the last
// equal reply, the open operations before it, and the refused ones whose values it has.
func excerptOf(operations []*operation, orders [][]porcupine.Operation) (lines []line) {
	replies := slices.DeleteFunc(slices.Clone(operations), func(op *operation) bool { return op.outcome != acknowledged })
	slices.SortFunc(replies, func(a, b *operation) int { return cmp.Compare(a.answered, b.answered) })
	at := 0
	for _, order := range orders {
		isOrdered := map[any]bool{}
		for _, op := range order {
			isOrdered[op.Input] = true
		}
		at = max(at, slices.IndexFunc(replies, func(op *operation) bool { return !isOrdered[op] }))
	}
	culprit, around := replies[at], slices.Clone(replies[max(0, at-7):min(len(replies), at+4)])
	for _, op := range slices.Backward(replies[:at]) {
		if op.reply == culprit.reply && op.isRead == culprit.isRead {
			around = append(around, op)
			break
		}
	}
	for _, op := range operations {
		if op == culprit {
			lines = append(lines, line{op.sent, op.line().text + "   <== fits no order"})
		} else if slices.Contains(around, op) || op.isOpen() && op.sent < culprit.answered ||
			op.outcome != acknowledged && culprit.shows(op) {
			lines = append(lines, op.line())
		}
	}
	return lines
}

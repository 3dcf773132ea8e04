package main

import (
	"bufio"
	"fmt"
	"strings"
	"testing"
	"time"
)

type ops = []*operation

func got(c command, reply string) *operation { return &operation{command: c, reply: reply} }
func lost(c command) *operation              { return &operation{command: c, outcome: unknown} }
func ended(c command, o outcome) *operation  { return &operation{command: c, outcome: o} }

func inTurn(operations ops) ops {
	for i, op := range operations {
		op.sent, op.answered = time.Duration(2*i), time.Duration(2*i+1)
	}
	return operations
}

func expect(t *testing.T, wanted error, histories map[string]ops) {
	for name, operations := range histories {
		if _, err := check(inTurn(operations), 0); err != wanted {
			t.Errorf("%s: got %v, wanted %v", name, err, wanted)
		}
	}
}

// latePush has an unanswered push between those of x and z, which z has not counted.
func latePush(push command, list string) ops {
	return ops{got(right.push("x"), "1"), lost(push), got(right.push("z"), "2"), got(lrange, list)}
}

func TestWrongHistoriesAreRejected(t *testing.T) {
	expect(t, errIllegal, map[string]ops{
		"a number twice":           {got(incr, "1"), got(incrInScript, "1")},
		"a stale read":             {got(incr, "1"), got(incr, "2"), got(getA, "1")},
		"refused, but done":        {ended(incr, refused), got(getA, "1")},
		"aborted, but done":        {ended(setWatched("", "x"), aborted), got(getA, "x")},
		"unanswered, done twice":   {lost(incr), got(getA, "2")},
		"seen before it is sent":   {got(getA, "1"), lost(incr)},
		"seen, and gone":           {lost(incr), got(getA, "1"), got(getA, "")},
		"two owners":               {got(setNX("x"), "OK"), got(setNX("y"), "OK")},
		"a late owner":             {lost(setNX("x")), got(setNX("y"), "OK"), got(getA, "x")},
		"a free lock denied":       {got(setNX("x"), "OK"), got(del, "1"), got(setNX("y"), "")},
		"unlocked by another":      {got(setNX("x"), "OK"), got(unlock("y"), "1")},
		"WATCH misses a write":     {got(set("x"), "OK"), got(setWatched("", "y"), "OK")},
		"WATCH misses a script":    {got(shift("x"), " "), got(shiftWatched("", "y"), "OK OK")},
		"half a transaction":       {lost(swapBoth("x")), got(getA, "x"), got(getB, "")},
		"a script on old values":   {lost(shift("x")), got(swapBoth("y"), " "), got(getBoth, "x ")},
		"popped twice":             {lost(right.push("x")), got(left.pop(), "x"), got(right.pop(), "x")},
		"a lost element":           {got(right.push("x"), "1"), got(left.pop(), "")},
		"the wrong end":            {got(right.push("x"), "1"), got(right.push("y"), "2"), got(left.pop(), "y")},
		"an answered push is late": {got(right.push("x"), "1"), got(lrange, ""), got(lrange, "x")},
		"before its old place":     latePush(right.push("y"), "y x z"),
		"at the other side":        latePush(left.push("y"), "x y z"),
		"a script's old place":     latePush(pushInScript("y"), "x y z"),
		"a MULTI's old place":      latePush(pushInMulti("y"), "x y z"),
		"a push's old place":       latePush(right.push("y"), "x y z"),
		"a DEL of what it saw":     {got(hincrby, "1"), lost(del), got(hincrby, "2"), got(hmget, "1 ")},
		"a late field":             {lost(hsetnx("x")), got(hsetnx("y"), "1"), got(hmget, " x")},
		"a pop's old member":       {lost(zadd("y")), lost(zadd("x")), lost(zpopmin), got(zrange, "x y"), got(zrange, "x")},
		"an id twice":              {lost(xadd("x")), got(xadd("y"), "1-0"), got(xrange, "1-0 f x 1-0 f y")},
		"expired, and back":        {got(lease("x"), "OK"), got(getA, ""), got(getA, "x")},
		"persisted, but expired":   {got(lease("x"), "OK"), got(persist, "1"), got(getA, "")},
		"a pop's old place":        {got(left.push("x"), "1"), lost(left.pop()), got(left.push("y"), "2"), got(lrange, "y")},
	})
}

func TestRightHistoriesAreAccepted(t *testing.T) {
	expect(t, nil, map[string]ops{
		"equal writes":       {lost(incr), got(getA, "1"), lost(incr), lost(incr), got(getA, "3")},
		"unseen writes":      {lost(left.push("w")), lost(right.push("x")), lost(pushInMulti("y")), got(left.push("z"), "4")},
		"never done":         {lost(incr), lost(del), got(getA, "")},
		"done late":          {lost(incr), got(incr, "1"), got(getA, "2")},
		"a lock in turn":     {got(setNX("x"), "OK"), got(setNX("y"), ""), got(unlock("x"), "1"), got(del, "0")},
		"two keys":           {got(shift("x"), " "), got(shiftWatched("x", "y"), "OK OK"), got(getBoth, "y x")},
		"a push done late":   latePush(right.push("y"), "x z y"),
		"a push never done":  latePush(right.push("y"), "x z"),
		"a script done late": latePush(pushInScript("y"), "x z y"),
		"a hash":             {got(hsetnx("x"), "1"), got(hincrby, "1"), got(hdel, "1"), got(hmget, "1 ")},
		"a sorted set":       {got(zadd("y"), "1"), lost(zadd("x")), got(zpopmin, "x 1"), got(zrange, "y")},
		"a stream":           {lost(xadd("x")), got(xadd("y"), "1-1"), got(xrange, "1-0 f x 1-1 f y")},
		"a lease expires":    {got(lease("x"), "OK"), got(lease("y"), ""), got(lease("z"), "OK")},
	})
}

func TestConcurrentCommandsMayHaveAnyOrder(t *testing.T) {
	operations := inTurn(ops{got(incr, "2"), got(incr, "1")})
	operations[0].answered = operations[1].answered
	if _, err := check(operations, 0); err != nil {
		t.Error(err)
	}
}

func TestManyVoidWritesAreDecided(t *testing.T) {
	var operations ops
	for number := range 8 {
		operations = append(operations, lost(right.push(fmt.Sprint("void", number))), lost(left.pop()))
	}
	for number := range 1000 {
		value := fmt.Sprint("v", number)
		operations = append(operations, got(right.push(value), "1"), got(left.pop(), value))
	}
	expect(t, nil, map[string]ops{"sixteen open writes": operations})
}

func TestAHistoryWithoutRepliesIsNoPass(t *testing.T) {
	expect(t, errEmpty, map[string]ops{"only errors": {lost(incr), ended(getA, refused)}})
}

func TestATimeoutIsNoPass(t *testing.T) {
	var operations ops
	for number := range 40 {
		operations = append(operations, lost(pushInScript(fmt.Sprint(number))))
	}
	if _, err := check(inTurn(append(operations, got(lrange, "x"))), time.Millisecond); err != errUndecided {
		t.Error(err)
	}
}

func TestAnExcerptIsShortAndPointsAtTheWrongReply(t *testing.T) {
	var operations ops
	for number := range 100 {
		operations = append(operations, got(incr, fmt.Sprint(number+1)))
	}
	operations[50].reply = "7"
	excerpt, _ := check(inTurn(operations), 0)
	if len(excerpt) > 12 || !strings.Contains(fmt.Sprint(excerpt), `"7"   <==`) {
		t.Error(excerpt)
	}
}

func TestAnErrorAtASurvivorFailsTheRunAfterOneFault(t *testing.T) {
	for _, each := range []struct {
		slot                  int
		hasSecondFault, fails bool
	}{{0, false, false}, {1, false, true}, {1, true, false}} {
		h := &history{operations: ops{{command: incr, slot: each.slot, outcome: refused}}}
		r := newReport()
		r.count(&round{histories: []*history{h}, others: []int{1, 2}, hasSecondFault: each.hasSecondFault})
		if fails := len(r.failures) > 0; fails != each.fails {
			t.Errorf("%+v: %v", each, r.failures)
		}
	}
}

func TestAReplyDecidesTheOutcome(t *testing.T) {
	for reply, wanted := range map[string]outcome{
		"$-1\r\n":                        acknowledged,
		"*0\r\n":                         acknowledged,
		"*-1\r\n":                        aborted,
		"-TRYAGAIN no quorum\r\n":        refused,
		"*2\r\n+OK\r\n-UNKNOWN lost\r\n": unknown,
		"*2\r\n+OK\r\n":                  unknown,
		"-ERR internal\r\n":              unexpected,
	} {
		if _, result, _ := readReply(bufio.NewReader(strings.NewReader(reply))); result != wanted {
			t.Errorf("%q: got %v, wanted %v", reply, result, wanted)
		}
	}
}

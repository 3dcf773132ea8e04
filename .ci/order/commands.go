package main

import (
	"slices"
	"strconv"
)

// A client replaces these words with the keys of its history.
const keyA, keyB = "a", "b"

// A state has the values of the two keys, or two parts of the key a. What is absent is empty.
type state struct{ a, b string }

// A command is what a client sends, and what a single server would do with it.
type command struct {
	name, value string
	requests    [][]string
	apply       func(state) (next state, reply string)
	isRead      bool
}

func plain(words ...string) [][]string { return [][]string{words} }

func multi(requests ...[][]string) [][]string {
	return slices.Concat(plain("MULTI"), slices.Concat(requests...), plain("EXEC"))
}

func reading(name string, requests [][]string, reply func(state) string) command {
	apply := func(s state) (state, string) { return s, reply(s) }
	return command{name: name, requests: requests, apply: apply, isRead: true}
}

func writing(name, value string, requests [][]string, apply func(state) (state, string)) command {
	return command{name: name, value: value, requests: requests, apply: apply}
}

const (
	incrScript   = "return redis.call('INCR', KEYS[1])"
	unlockScript = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0"
	bothScript   = "return {redis.call('GET', KEYS[1]), redis.call('GET', KEYS[2])}"
	shiftScript  = "local a = redis.call('GETSET', KEYS[1], ARGV[1]) return {a, redis.call('GETSET', KEYS[2], a or '')}"
)

var (
	getA         = reading("GET a", plain("GET", keyA), state.first)
	getB         = reading("GET b", plain("GET", keyB), func(s state) string { return s.b })
	getBoth      = reading("script: GET a, b", plain("EVAL", bothScript, "2", keyA, keyB), state.both)
	incr         = writing("INCR", "", plain("INCR", keyA), state.increment)
	incrInScript = writing("script: INCR", "", plain("EVAL", incrScript, "1", keyA), state.increment)
	del          = writing("DEL", "", plain("DEL", keyA), func(s state) (state, string) { return s.deleteIf(s != state{}) })
)

func (s state) first() string { return s.a }

func (s state) both() string { return s.a + " " + s.b }

func (s state) increment() (state, string) {
	number, _ := strconv.Atoi(s.a)
	s.a = strconv.Itoa(number + 1)
	return s, s.a
}

func (s state) deleteIf(condition bool) (state, string) { return s.changeIf(condition, state{}) }

func (s state) changeIf(condition bool, next state) (state, string) {
	if condition {
		return next, "1"
	}
	return s, "0"
}

func set(value string) command {
	return writing("SET", value, plain("SET", keyA, value), func(state) (state, string) { return state{a: value}, "OK" })
}

func setNX(owner string) command {
	return writing("SET NX", owner, plain("SET", keyA, owner, "NX"), ifHolds("", state{a: owner}, "OK"))
}

func unlock(owner string) command {
	return writing("script: DEL if", owner, plain("EVAL", unlockScript, "1", keyA, owner),
		func(s state) (state, string) { return s.deleteIf(s.a == owner) })
}

func shift(value string) command {
	return writing("script: b = a, a =", value, plain("EVAL", shiftScript, "2", keyA, keyB, value),
		func(s state) (state, string) { return state{value, s.a}, s.both() })
}

func swapBoth(value string) command {
	return writing("MULTI: GETSET a, b", value, multi(plain("GETSET", keyA, value), plain("GETSET", keyB, value)),
		func(s state) (state, string) { return state{value, value}, s.both() })
}

func watch(keys ...string) command {
	return reading("WATCH", plain(append([]string{"WATCH"}, keys...)...), func(state) string { return "OK" })
}

// Each write gives the key a a new value, so nobody has written since a read if it still has the value that was seen.
func setWatched(seen, value string) command {
	return writing("watched: SET", value+" if a is "+seen, multi(plain("SET", keyA, value)),
		ifHolds(seen, state{a: value}, "OK"))
}

func shiftWatched(seen, value string) command {
	return writing("watched: b = a, a =", value+" if a is "+seen,
		multi(plain("SET", keyA, value), plain("SET", keyB, seen)), ifHolds(seen, state{value, seen}, "OK OK"))
}

func ifHolds(expected string, next state, reply string) func(state) (state, string) {
	return func(s state) (state, string) {
		if s.a == expected {
			return next, reply
		}
		return s, ""
	}
}

package main

import (
	"slices"
	"strconv"
	"strings"
)

// A list is the words of state.a, and a side is one of its ends.
type side string

const left, right side = "L", "R"

var lrange = reading("LRANGE", plain("LRANGE", keyA, "0", "-1"), state.first)

// words begins at this side of the list, and list is its inverse.
func (d side) words(s state) []string { return d.turn(strings.Fields(s.a)) }

func (d side) list(words []string) state { return state{a: strings.Join(d.turn(words), " ")} }

func (d side) turn(words []string) []string {
	if d == right {
		slices.Reverse(words)
	}
	return words
}

func (d side) push(value string) command {
	name := string(d) + "PUSH"
	return writing(name, value, plain(name, keyA, value), func(s state) (state, string) {
		s = d.list(slices.Insert(d.words(s), 0, value))
		return s, strconv.Itoa(len(d.words(s)))
	})
}

func (d side) pop() command {
	name := string(d) + "POP"
	return writing(name, "", plain(name, keyA), func(s state) (state, string) {
		if words := d.words(s); len(words) > 0 {
			return d.list(words[1:]), words[0]
		}
		return s, ""
	})
}

func pushInScript(value string) command {
	const script = "return redis.call('RPUSH', KEYS[1], ARGV[1])"
	return writing("script: RPUSH", value, plain("EVAL", script, "1", keyA, value), right.push(value).apply)
}

func pushInMulti(value string) command {
	return writing("MULTI: RPUSH", value, multi(plain("RPUSH", keyA, value)), right.push(value).apply)
}

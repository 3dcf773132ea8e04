package main

import (
	"slices"
	"strconv"
	"strings"
)

// A list is the words of state.a. A word with this prefix is no element: it marks where the list ended when a plain
// push was sent that has got no reply.
const mark = "?"

type side string

const left, right side = "L", "R"

var lrange = reading("LRANGE", plain("LRANGE", keyA, "0", "-1"), func(s state) string {
	return strings.Join(s.elements(), " ")
})

func isMark(word string) bool { return strings.HasPrefix(word, mark) }

func (s state) elements() []string { return slices.DeleteFunc(strings.Fields(s.a), isMark) }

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
	push := writing(name, value, plain(name, keyA, value), func(s state) (state, string) {
		s = d.list(slices.Insert(d.words(s), 0, value))
		return s, strconv.Itoa(len(s.elements()))
	})
	push.pushesAt = d
	return push
}

func (d side) pop() command {
	name := string(d) + "POP"
	return writing(name, "", plain(name, keyA), func(s state) (state, string) {
		words := d.words(s)
		for i, word := range words {
			if !isMark(word) {
				return d.list(slices.Delete(words, i, i+1)), word
			}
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

// appear gives the lists in which an unanswered push shows up now. It has taken its place at some time since it was
// sent, and so between its mark and its side of the list.
func (d side) appear(s state, value string) (next []state) {
	words := d.words(s)
	at := slices.Index(words, mark+value)
	for place := 0; place <= at; place++ {
		next = append(next, d.list(slices.Concat(words[:place], []string{value}, words[place:at], words[at+1:])))
	}
	return next
}

package main

import (
	"fmt"
	"slices"
	"strings"
)

// A hash has the field count in state.a, and the field owner in state.b.
var (
	hmget   = reading("HMGET", plain("HMGET", keyA, "count", "owner"), state.both)
	hincrby = writing("HINCRBY", "", plain("HINCRBY", keyA, "count", "1"), state.increment)
	hdel    = writing("HDEL", "", plain("HDEL", keyA, "owner"), func(s state) (state, string) {
		return s.changeIf(s.b != "", state{a: s.a})
	})
)

func hsetnx(owner string) command {
	return writing("HSETNX", owner, plain("HSETNX", keyA, "owner", owner), func(s state) (state, string) {
		return s.changeIf(s.b == "", state{s.a, owner})
	})
}

// A sorted set is the words of state.a. All its members have the score 1.
var (
	zrange  = reading("ZRANGE", plain("ZRANGE", keyA, "0", "-1"), state.first)
	zpopmin = writing("ZPOPMIN", "", plain("ZPOPMIN", keyA), func(s state) (state, string) {
		if lowest, rest, _ := strings.Cut(s.a, " "); lowest != "" {
			return state{a: rest}, lowest + " 1"
		}
		return s, ""
	})
)

func zadd(member string) command {
	return writing("ZADD NX", member, plain("ZADD", keyA, "NX", "1", member), func(s state) (state, string) {
		members := append(strings.Fields(s.a), member)
		slices.Sort(members)
		return left.list(members), "1"
	})
}

// A stream has its newest three entries in state.a, each as its id, its field and its value.
var xrange = reading("XRANGE", plain("XRANGE", keyA, "-", "+"), state.first)

func xadd(value string) command {
	const entry = 3
	return writing("XADD", value, plain("XADD", keyA, "MAXLEN", "3", "1-*", "f", value), func(s state) (state, string) {
		words, last := strings.Fields(s.a), -1
		if len(words) > 0 {
			fmt.Sscanf(words[len(words)-entry], "1-%d", &last)
		}
		id := fmt.Sprint("1-", last+1)
		return left.list(append(words[max(0, len(words)-2*entry):], id, "f", value)), id
	})
}

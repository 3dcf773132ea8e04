package main

// A lease has its owner in state.a. If it has an expiry, state.b tells whether that comes during the run or after it.
const soon, late = "soon", "late"

const lateSeconds = "9000000"

var (
	expireNow = writing("PEXPIREAT 1", "", plain("PEXPIREAT", keyA, "1"), del.apply)
	expireNX  = writing("EXPIRE NX", "", plain("EXPIRE", keyA, lateSeconds, "NX"), func(s state) (state, string) {
		return s.changeIf(s.a != "" && s.b == "", state{s.a, late})
	})
	persist = writing("PERSIST", "", plain("PERSIST", keyA), func(s state) (state, string) {
		return s.changeIf(s.b != "", state{a: s.a})
	})
)

func lease(owner string) command {
	return writing("SET NX PX", owner, plain("SET", keyA, owner, "NX", "PX", "200"), ifHolds("", state{owner, soon}, "OK"))
}

func passOn(owner string) command {
	return writing("SET XX GET EX", owner, plain("SET", keyA, owner, "XX", "GET", "EX", lateSeconds),
		func(s state) (state, string) {
			next, _ := s.changeIf(s.a != "", state{owner, late})
			return next, s.a
		})
}

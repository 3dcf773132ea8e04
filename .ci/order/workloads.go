package main

// A step is what a client does in one turn. No other step of its history has the same value.
type step func(c *client, value string)

// A workload has steps that clients draw at random, and a command that reads all its keys.
type workload struct {
	read  command
	steps []step
}

var workloads = map[string]workload{
	"counter":  {getA, []step{send(getA), send(incr), send(incr), send(incrInScript)}},
	"lock":     {getA, []step{send(getA), write(setNX), write(setNX), send(del), lockAndUnlock}},
	"register": {getA, []step{send(getA), write(set), watchOne, watchOne}},
	"pair":     {getBoth, []step{send(getA), send(getB), send(getBoth), write(shift), write(swapBoth), watchBoth}},
	"hash":     {hmget, []step{send(hmget), send(hincrby), send(hincrby), write(hsetnx), send(hdel), send(del)}},
	"ranking":  {zrange, []step{send(zrange), write(zadd), write(zadd), write(zadd), send(zpopmin), send(expireNow)}},
	"stream":   {xrange, []step{send(xrange), send(xrange), write(xadd), write(xadd), write(xadd), send(del)}},
	"lease": {getA, []step{
		send(getA), write(lease), write(lease), write(passOn), send(expireNX), send(persist), send(expireNow),
	}},
	// More pops than pushes keep the list short.
	"list": {lrange, []step{
		send(lrange), write(left.push), write(right.push), write(pushInScript), write(pushInMulti),
		send(left.pop()), send(left.pop()), send(left.pop()), send(right.pop()), send(right.pop()), send(right.pop()),
	}},
}

func send(cmd command) step { return func(c *client, _ string) { c.do(cmd) } }

func write(with func(value string) command) step {
	return func(c *client, value string) { c.do(with(value)) }
}

func lockAndUnlock(c *client, owner string) {
	if reply, _ := c.do(setNX(owner)); reply == "OK" {
		c.do(unlock(owner))
	}
}

func watchOne(c *client, value string) {
	if _, ok := c.do(watch(keyA)); ok {
		if seen, ok := c.do(getA); ok {
			c.do(setWatched(seen, value))
		}
	}
}

func watchBoth(c *client, value string) {
	if _, ok := c.do(watch(keyA, keyB)); ok {
		if seen, ok := c.do(getA); ok {
			c.do(shiftWatched(seen, value))
		}
	}
}

package main

import (
	"fmt"
	"sync/atomic"
	"time"
)

// patience limits each wait for something that must happen, also on a busy machine.
const patience = 2 * time.Minute

var began = time.Now()

// now is the monotonic time of all histories.
func now() time.Duration { return time.Since(began) }

// stamp gives the time of day, by which the logs of the nodes can be searched.
func stamp(at time.Duration) string { return began.Add(at).Format("15:04:05.000") }

func await(what string, limit time.Duration, condition func() bool) error {
	for end := now() + limit; !condition(); time.Sleep(200 * time.Millisecond) {
		if now() > end {
			return fmt.Errorf("waited %v in vain until %s", limit, what)
		}
	}
	return nil
}

// A pace lets clients send without a rest in a burst, and at four times their rate for two seconds after it.
type pace struct{ burstEnd atomic.Int64 }

// burst returns in the middle of a burst, so that what follows meets commands in flight.
func (p *pace) burst() {
	const half = 300 * time.Millisecond
	p.burstEnd.Store(int64(now() + 2*half))
	time.Sleep(half)
}

func (p *pace) sinceBurst() time.Duration { return now() - time.Duration(p.burstEnd.Load()) }

func (p *pace) rest(length time.Duration, stop *atomic.Bool) {
	if p.sinceBurst() < 2*time.Second {
		length /= 4
	}
	for end := now() + length; now() < end && p.sinceBurst() > 0 && !stop.Load(); {
		time.Sleep(min(end-now(), 100*time.Millisecond))
	}
}

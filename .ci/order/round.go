package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const (
	clientsPerNode = 2 // for each workload
	// Each workload needs this many acknowledged writes before a fault. So do all together during it, and after it.
	enoughWrites = 10
)

// A round is one fault, with keys and clients of its own. Its keys are used before, during and after the fault.
type round struct {
	*run
	number    int
	fault     string
	random    *rand.Rand
	histories []*history
	victim    int
	others    []int
	struck    time.Duration
	// Another node than the victim has failed too, so all clients may get errors.
	hasSecondFault bool
	isOver         atomic.Bool
	// Readers are idle clients of the victim. Its other clients mostly wait for commands from before the fault.
	readers []*client
	busy    sync.WaitGroup
}

func newRound(run *run, number int, fault string) *round {
	r := &round{run: run, number: number, fault: fault, random: rand.New(rand.NewPCG(run.seed, uint64(number)))}
	for _, name := range run.workloads {
		r.histories = append(r.histories, &history{name: run.tagged(fmt.Sprint(name, "-", number)), workload: workloads[name]})
	}
	return r
}

func (r *round) play() error {
	var stop atomic.Bool
	r.startClients(&stop)
	err := r.disturb()
	stop.Store(true)
	r.busy.Wait()
	for _, reader := range r.readers {
		reader.close()
	}
	r.report.count(r)
	if err != nil {
		return err
	}
	return r.readEverywhere()
}

func (r *round) newClient(h *history, slot int) *client {
	return &client{connection: connection{port: r.cluster.redisPort(slot)}, history: h, slot: slot}
}

func (r *round) startClients(stop *atomic.Bool) {
	meanRest := time.Duration(len(r.histories)*r.nodes*clientsPerNode) * time.Second / time.Duration(r.rate)
	for _, h := range r.histories {
		for i := range len(r.cluster.slots) * clientsPerNode {
			c := r.newClient(h, i/clientsPerNode)
			r.inBackground(func() {
				defer c.close()
				for !stop.Load() {
					if r.isOver.Load() {
						c.unanswered = 0
					}
					c.act()
					r.pace.rest(rand.N(2*meanRest), stop)
				}
			})
		}
	}
}

func (r *round) inBackground(work func()) {
	r.busy.Add(1)
	go func() {
		defer r.busy.Done()
		work()
	}()
}

func (r *round) disturb() error {
	for _, h := range r.histories {
		isUsed := func() bool { return h.writesSince(0, r.cluster.members()) >= enoughWrites }
		if err := await(h.name+" has acknowledged writes", patience, isUsed); err != nil {
			return err
		}
	}
	role := r.aim()
	r.pace.burst()
	r.struck = now()
	r.report.note("round %d: %s of node %d, %s", r.number, r.fault, r.victim, role)
	if err := faults[r.fault](r); err != nil {
		return err
	}
	if err := r.cluster.awaitWhole(); err != nil {
		return err
	}
	whole := now()
	r.isOver.Store(true)
	r.pace.burst()
	time.Sleep(r.between(0, r.calm))
	r.demandWrites("after the fault", whole, r.cluster.members())
	return nil
}

// aim chooses the victim, which is the home in about nine of ten rounds, and in the first one of each kind.
func (r *round) aim() (role string) {
	members := r.cluster.members()
	r.random.Shuffle(len(members), func(i, j int) { members[i], members[j] = members[j], members[i] })
	home := slices.Index(members, r.cluster.home())
	if (r.random.IntN(6) > 0 || r.number <= len(r.faults)) && home > 0 {
		members[0], members[home], home = members[home], members[0], 0
	}
	r.victim, r.others = members[0], members[1:]
	for _, h := range r.histories {
		reader := r.newClient(h, r.victim)
		reader.read()
		r.readers = append(r.readers, reader)
	}
	if home == 0 {
		return "the home"
	}
	return "not the home"
}

// hold lets a fault last. Most last until the others have written, and some end in the middle of the takeover.
func (r *round) hold() {
	if r.random.IntN(4) == 0 && r.number > len(r.faults) {
		time.Sleep(r.between(0, 1500*time.Millisecond))
	} else {
		since := now()
		time.Sleep(r.between(2*time.Second, 6*time.Second))
		r.demandWrites("during the fault", since, r.others)
	}
	// Half of the keys rest from now on, so that no write hides what the victim brings back.
	for _, at := range r.random.Perm(len(r.histories))[:len(r.histories)/2] {
		r.histories[at].rests.Store(true)
	}
	for _, reader := range r.readers {
		r.inBackground(func() { reader.read() })
	}
	r.pace.burst()
}

func (r *round) between(least, most time.Duration) time.Duration {
	return least + time.Duration(r.random.Int64N(int64(most-least)+1))
}

func (r *round) demandWrites(when string, since time.Duration, slots []int) {
	what := fmt.Sprintf("the nodes %v acknowledge writes %s of round %d (%s)", slots, when, r.number, r.fault)
	r.report.fail(await(what, patience/2, func() bool {
		writes := 0
		for _, h := range r.histories {
			writes += h.writesSince(since, slots)
		}
		return writes >= enoughWrites
	}))
}

func (r *round) readEverywhere() error {
	for _, h := range r.histories {
		for _, slot := range r.cluster.members() {
			c := r.newClient(h, slot)
			err := await(fmt.Sprintf("node %d reads %s", slot, h.name), patience, c.read)
			c.close()
			if err != nil {
				return err
			}
		}
	}
	return nil
}

func (r *round) judge() {
	for _, h := range r.histories {
		start := now()
		excerpt, err := check(h.operations, r.checkTimeout)
		r.report.countCheck(now() - start)
		if err != nil {
			r.report.fail(fmt.Errorf("%s (%s) %w", h.name, r.fault, err))
			fmt.Print(r.report.withNotes(excerpt, r.struck))
			all := r.report.withNotes(describe(h.operations), r.struck)
			r.report.fail(os.WriteFile(filepath.Join(r.folder, h.name+".history"), []byte(all), 0o644))
		}
	}
}

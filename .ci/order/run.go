package main

import (
	"math/rand/v2"
	"time"
)

// A run is what all rounds share.
type run struct {
	options
	folder  string
	cluster *cluster
	report  *report
	pace    pace
}

func newRun(o options, folder string) *run {
	report := newReport()
	return &run{options: o, folder: folder, report: report, cluster: newCluster(o, folder, report)}
}

// play reports what it finds. It returns an error only if it cannot go on.
func (r *run) play() error {
	defer r.cluster.close()
	if err := r.cluster.form(); err != nil {
		return err
	}
	if r.jobs == 0 {
		return r.playRounds()
	}
	queue, err := startQueue(r)
	if err != nil {
		return err
	}
	if err := r.playRounds(); err != nil {
		return err
	}
	return queue.finish()
}

func (r *run) playRounds() error {
	random := rand.New(rand.NewPCG(r.seed, 0))
	end := now() + time.Duration(r.seconds)*time.Second
	var order []int
	var previous *round
	for played := 0; now() < end || played < len(r.faults); played++ {
		if len(order) == 0 {
			order = random.Perm(len(r.faults))
		}
		current := newRound(r, played+1, r.faults[order[0]])
		order = order[1:]
		err := current.play()
		// Keys are read again after the next fault, which can bring an unanswered command to light.
		if previous != nil {
			if err == nil {
				err = previous.readEverywhere()
			}
			previous.judge()
		}
		if err != nil {
			current.judge()
			return err
		}
		previous = current
	}
	previous.judge()
	r.report.demandEachCommand()
	return nil
}

// Command order-check checks that a cluster of real nodes keeps Redis commands in one order during faults.
//
// A run is a series of rounds (round.go), each with one fault (faults.go) and new keys. Clients (client.go) send the
// commands of the workloads (workloads.go), and Porcupine compares each history (history.go) with a single server
// (model.go). BullMQ works through all rounds (queue.go), and its jobs are judged at the end (ledger.go).
package main

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"
)

type options struct {
	dotkv                                             string
	seconds, nodes, replicas, cores, rate, jobs, port int
	split                                             bool
	seed                                              uint64
	calm, checkTimeout                                time.Duration
	faults, workloads                                 []string
}

// tagged makes a name a hash tag if the cluster has no common home, so that the keys with that name stay together.
func (o options) tagged(name string) string {
	if o.nodes > o.replicas {
		return "{" + name + "}"
	}
	return name
}

func parseOptions() (options, error) {
	var o options
	flag.StringVar(&o.dotkv, "dotkv", "bin/dotkv", "the program")
	flag.IntVar(&o.seconds, "seconds", 120, "begin rounds for this long, and until each kind of fault has had one")
	flag.Uint64Var(&o.seed, "seed", 0, "determines the order and the lengths of the faults (default a fresh one)")
	flag.IntVar(&o.nodes, "nodes", 3, "number of nodes, 3 to 9")
	flag.IntVar(&o.replicas, "replicas", 3, "replicas of each partition, from 3 to the number of nodes")
	flag.BoolVar(&o.split, "split", false, "run the storage of each node in a process of its own")
	flag.IntVar(&o.cores, "cores", 4, "processors that each node claims; it has a shard for every two")
	flag.IntVar(&o.rate, "rate", 40, "commands a second between the bursts, 1 to 2000")
	flag.IntVar(&o.jobs, "jobs", 0, "jobs of BullMQ, spread over the seconds")
	flag.IntVar(&o.port, "port", 5300, "the first of 30 ports on loopback, or of 50 with --split")
	flag.DurationVar(&o.calm, "calm", 15*time.Second, "the longest rest after a fault")
	flag.DurationVar(&o.checkTimeout, "check-timeout", time.Minute, "a history fails if Porcupine needs longer")
	listFlag(&o.faults, "faults", faults, "all")
	listFlag(&o.workloads, "workloads", workloads, "all")
	flag.Parse()
	if flag.NArg() > 0 || o.replicas < 3 || o.nodes < o.replicas || o.nodes > 9 || o.rate < 1 || o.rate > 2000 ||
		o.seconds < 1 || o.jobs < 0 || o.calm < 0 || o.checkTimeout <= 0 {
		return o, errors.New("an argument is unknown or out of range; see --help")
	}
	if o.seed == 0 {
		o.seed = 1 + rand.Uint64N(1e9)
	}
	if o.faults == nil {
		o.faults = names(faults)
	}
	if o.workloads == nil {
		o.workloads = names(workloads)
	}
	return o, nil
}

func listFlag[V any](list *[]string, name string, known map[string]V, byDefault string) {
	usage := fmt.Sprintf("some of %s (default %s)", strings.Join(names(known), ","), byDefault)
	flag.Func(name, usage, func(text string) error {
		for _, word := range strings.Split(text, ",") {
			if _, isKnown := known[word]; !isKnown {
				return fmt.Errorf("%q is unknown", word)
			}
			if !slices.Contains(*list, word) {
				*list = append(*list, word)
			}
		}
		return nil
	})
}

func names[V any](table map[string]V) []string {
	return slices.Sorted(maps.Keys(table))
}

func main() {
	o, err := parseOptions()
	var folder string
	if err == nil {
		folder, err = os.MkdirTemp("", "dotkv-order-")
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
	fmt.Printf("seed %d, %d nodes, %d replicas, workloads %v, in %s\n", o.seed, o.nodes, o.replicas, o.workloads, folder)
	r := newRun(o, folder)
	ended, interrupted := make(chan error), make(chan os.Signal, 1)
	signal.Notify(interrupted, syscall.SIGINT, syscall.SIGTERM)
	go func() { ended <- r.play() }()
	select {
	case err = <-ended:
	case <-interrupted:
		err = errors.New("the run was interrupted")
	}
	r.report.fail(err)
	if !r.report.summarize() {
		fmt.Printf("FAILED with seed %d. The logs, data and failed histories are in %s\n", o.seed, folder)
		os.Exit(1)
	}
	os.RemoveAll(folder)
	fmt.Println("ok")
}

package main

import (
	"fmt"
	"net"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

const partitions = 16

// A node has a process for its storage only in a split cluster.
type node struct {
	name          string
	main, storage *process
}

// A cluster is the processes of the nodes. A slot has the ports of one node, and one slot is free for a join.
// The output calls a node by its slot. Its name, and so that of its log, also has the number of joins before it.
type cluster struct {
	options
	folder  string
	report  *report
	network *network
	slots   []*node
	joins   int
}

func newCluster(o options, folder string, report *report) *cluster {
	return &cluster{options: o, folder: folder, report: report, network: newNetwork(), slots: make([]*node, o.nodes+1)}
}

func (c *cluster) mainPort(slot int) int         { return c.port + slot }
func (c *cluster) relayPort(slot int) int        { return c.port + 10 + slot }
func (c *cluster) redisPort(slot int) int        { return c.port + 20 + slot }
func (c *cluster) storagePort(slot int) int      { return c.port + 30 + slot }
func (c *cluster) storageRelayPort(slot int) int { return c.port + 40 + slot }

// processesOf lists the processes of these nodes that run, each main one before its storage.
func (c *cluster) processesOf(slots ...int) (all []*process) {
	for _, slot := range slots {
		all = append(all, c.slots[slot].main, c.slots[slot].storage)
	}
	return slices.DeleteFunc(all, func(p *process) bool { return !p.runs() })
}

func (c *cluster) members() (slots []int) {
	for slot, n := range c.slots {
		if n != nil {
			slots = append(slots, slot)
		}
	}
	return slots
}

func (c *cluster) form() error {
	// Clients must never write to a server that is not of this run.
	for slot := range c.slots {
		ports := []int{c.mainPort(slot), c.relayPort(slot), c.redisPort(slot)}
		if c.split {
			ports = append(ports, c.storagePort(slot), c.storageRelayPort(slot))
		}
		for _, port := range ports {
			listener, err := net.Listen("tcp", address(port))
			if err != nil {
				return fmt.Errorf("choose another --port: %w", err)
			}
			listener.Close()
		}
	}
	for slot := range c.nodes {
		c.occupy(slot)
	}
	if err := c.start(c.members()...); err != nil {
		return err
	}
	return c.awaitWhole()
}

func (c *cluster) occupy(slot int) { c.slots[slot] = &node{name: fmt.Sprintf("n%d-%d", slot, c.joins)} }

func (c *cluster) join() (slot int, err error) {
	slot = slices.Index(c.slots, nil)
	c.joins++
	c.occupy(slot)
	return slot, c.start(slot)
}

// start launches the processes that these nodes lack, and returns when they listen.
func (c *cluster) start(slots ...int) error {
	var started []*process
	for _, slot := range slots {
		n := c.slots[slot]
		if c.split && !n.storage.runs() {
			n.storage = &process{
				name: n.name + "-storage", slot: slot, port: c.storagePort(slot), relayPort: c.storageRelayPort(slot),
			}
			if err := c.launch(n.storage, "--services", "storage"); err != nil {
				return err
			}
			started = append(started, n.storage)
		}
		if !n.main.runs() {
			n.main = &process{name: n.name, slot: slot, port: c.mainPort(slot), relayPort: c.relayPort(slot)}
			if err := c.launch(n.main, c.mainArguments(slot)...); err != nil {
				return err
			}
			c.network.admit(slot, n.main.Pid)
			started = append(started, n.main)
		}
	}
	for _, p := range started {
		if err := c.openRelay(p); err != nil {
			return err
		}
	}
	return nil
}

// A relay is open only while its process listens, so a dead node refuses connections.
func (c *cluster) openRelay(p *process) error {
	probe := connection{port: p.port}
	err := await(p.name+" listens", patience, func() bool { return p.hasEnded.Load() || probe.open() == nil })
	probe.close()
	if err != nil || p.hasEnded.Load() {
		return fmt.Errorf("%s does not start", p.name)
	}
	relay, err := net.Listen("tcp", address(p.relayPort))
	if err != nil {
		return err
	}
	go c.network.serve(relay, p.slot, p.port)
	go func() {
		<-p.ended
		relay.Close()
	}()
	return nil
}

func (c *cluster) mainArguments(slot int) []string {
	var seeds []string
	for _, member := range c.members() {
		seeds = append(seeds, address(c.relayPort(member)))
	}
	arguments := []string{"--advertise", address(c.relayPort(slot)), "--redis", address(c.redisPort(slot)),
		"--seeds", strings.Join(seeds, ","), "--expect", fmt.Sprint(c.nodes), "--replicas", fmt.Sprint(c.replicas),
		"--partitions", fmt.Sprint(partitions), "--rebalance-after", "1s"}
	if c.split {
		return append(arguments, "--services", "gossip,cluster,replication", "--storage", address(c.storageRelayPort(slot)))
	}
	return arguments
}

func (c *cluster) launch(p *process, arguments ...string) error {
	command := exec.Command(c.dotkv, "node", "--name", c.slots[p.slot].name, "--data", filepath.Join(c.folder, p.name),
		"--listen", address(p.port), "--cores", fmt.Sprint(c.cores))
	command.Args = append(command.Args, arguments...)
	if err := startChild(command, filepath.Join(c.folder, p.name+".log")); err != nil {
		return err
	}
	p.Process, p.ended = command.Process, make(chan struct{})
	go func() {
		command.Wait()
		if !p.mayEnd.Load() {
			c.report.fail(fmt.Errorf("%s has ended by itself: %v", p.name, command.ProcessState))
		}
		close(p.ended)
		p.hasEnded.Store(true)
	}()
	return nil
}

func (c *cluster) close() { stop(syscall.SIGKILL, c.processesOf(c.members()...)...) }

package main

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
)

const partitions = 16

type node struct {
	name             string
	process          *os.Process
	mayEnd, hasEnded atomic.Bool
}

func (n *node) stop(signal syscall.Signal) error {
	n.mayEnd.Store(true)
	if err := n.process.Signal(signal); err != nil {
		return fmt.Errorf("%s: %w", n.name, err)
	}
	return await(n.name+" ends", patience, n.hasEnded.Load)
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

func (c *cluster) mainPort(slot int) int  { return c.port + slot }
func (c *cluster) relayPort(slot int) int { return c.port + 10 + slot }
func (c *cluster) redisPort(slot int) int { return c.port + 20 + slot }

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
		for _, port := range []int{c.mainPort(slot), c.relayPort(slot), c.redisPort(slot)} {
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

// start returns when the nodes listen. A relay is open only while its node is, so a dead node refuses connections.
func (c *cluster) start(slots ...int) error {
	ends := map[int]<-chan struct{}{}
	for _, slot := range slots {
		var err error
		if ends[slot], err = c.launch(slot); err != nil {
			return err
		}
	}
	for slot, ended := range ends {
		n, probe := c.slots[slot], connection{port: c.mainPort(slot)}
		err := await(n.name+" listens", patience, func() bool { return n.hasEnded.Load() || probe.open() == nil })
		probe.close()
		if err != nil || n.hasEnded.Load() {
			return fmt.Errorf("%s does not start", n.name)
		}
		relay, err := net.Listen("tcp", address(c.relayPort(slot)))
		if err != nil {
			return err
		}
		go c.network.serve(relay, slot, c.mainPort(slot))
		go func() {
			<-ended
			relay.Close()
		}()
	}
	return nil
}

func (c *cluster) launch(slot int) (<-chan struct{}, error) {
	n := &node{name: c.slots[slot].name}
	var seeds []string
	for _, member := range c.members() {
		seeds = append(seeds, address(c.relayPort(member)))
	}
	command := exec.Command(c.dotkv, "node", "--name", n.name, "--data", filepath.Join(c.folder, n.name),
		"--listen", address(c.mainPort(slot)), "--advertise", address(c.relayPort(slot)),
		"--redis", address(c.redisPort(slot)), "--seeds", strings.Join(seeds, ","), "--expect", fmt.Sprint(c.nodes),
		"--partitions", fmt.Sprint(partitions), "--cores", fmt.Sprint(c.cores), "--rebalance-after", "1s")
	if err := startChild(command, filepath.Join(c.folder, n.name+".log")); err != nil {
		return nil, err
	}
	n.process, c.slots[slot] = command.Process, n
	c.network.admit(slot, n.process.Pid)
	ended := make(chan struct{})
	go func() {
		command.Wait()
		if !n.mayEnd.Load() {
			c.report.fail(fmt.Errorf("%s has ended by itself: %v", n.name, command.ProcessState))
		}
		close(ended)
		n.hasEnded.Store(true)
	}()
	return ended, nil
}

// startChild starts a process that the kernel kills when this one ends, in whatever way.
func startChild(command *exec.Cmd, logPath string) error {
	log, err := os.OpenFile(logPath, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	defer log.Close()
	command.Stderr = log
	if command.Stdout == nil {
		command.Stdout = log
	}
	command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL, Setpgid: true}
	return command.Start()
}

func (c *cluster) close() {
	for _, n := range c.slots {
		if n != nil && n.process != nil {
			n.stop(syscall.SIGKILL)
		}
	}
}

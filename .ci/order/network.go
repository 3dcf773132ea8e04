package main

import (
	"fmt"
	"maps"
	"net"
	"os"
	"path/filepath"
	"sync"
)

func address(port int) string { return fmt.Sprint("127.0.0.1:", port) }

// A flow is one direction of a connection between two nodes, which the caller has opened.
type flow struct{ from, to, caller int }

func (f flow) touches(slot int) bool { return f.from != f.to && (f.from == slot || f.to == slot) }

type link struct {
	caller, called int
	in, out        *net.TCPConn
}

func (l link) forth() flow { return flow{l.caller, l.called, l.caller} }
func (l link) back() flow  { return flow{l.called, l.caller, l.caller} }

// A network is the relays through which the nodes reach each other. A cut holds bytes back, as TCP does.
type network struct {
	sync.Mutex
	changed *sync.Cond
	isCut   func(flow) bool
	links   map[link]bool
	pids    map[int]int
}

func newNetwork() *network {
	n := &network{links: map[link]bool{}, pids: map[int]int{}}
	n.changed = sync.NewCond(n)
	return n
}

func (n *network) admit(slot, pid int) {
	n.Lock()
	defer n.Unlock()
	n.pids[slot] = pid
}

func (n *network) holdBack(isCut func(flow) bool) {
	n.Lock()
	defer n.Unlock()
	n.isCut = isCut
	n.changed.Broadcast()
}

func (n *network) reset(isHit func(flow) bool) (count int) {
	n.Lock()
	defer n.Unlock()
	for l := range n.links {
		if isHit(l.forth()) || isHit(l.back()) {
			for _, end := range []*net.TCPConn{l.in, l.out} {
				end.SetLinger(0)
				end.Close()
			}
			count++
		}
	}
	return count
}

func (n *network) serve(relay net.Listener, slot, port int) {
	for {
		in, err := relay.Accept()
		if err != nil {
			return
		}
		go n.connect(in.(*net.TCPConn), slot, port)
	}
}

func (n *network) connect(in *net.TCPConn, slot, port int) {
	defer in.Close()
	out, err := net.Dial("tcp", address(port))
	if err != nil {
		return
	}
	defer out.Close()
	caller := n.callerOf(in)
	if caller < 0 {
		return
	}
	l := link{caller, slot, in, out.(*net.TCPConn)}
	n.Lock()
	n.links[l] = true
	n.Unlock()
	done := make(chan struct{})
	go func() {
		n.copy(l.in, l.out, l.forth())
		close(done)
	}()
	n.copy(l.out, l.in, l.back())
	<-done
	n.Lock()
	delete(n.links, l)
	n.Unlock()
}

func (n *network) copy(source, target *net.TCPConn, f flow) {
	defer target.CloseWrite()
	buffer := make([]byte, 1<<16)
	for {
		size, err := source.Read(buffer)
		n.Lock()
		for f.from != f.to && n.isCut != nil && n.isCut(f) {
			n.changed.Wait()
		}
		n.Unlock()
		if err != nil {
			return
		}
		if _, err := target.Write(buffer[:size]); err != nil {
			return
		}
	}
}

// callerOf finds the node that has the other end of a connection, or returns -1. All call from the same address.
func (n *network) callerOf(in net.Conn) int {
	socket := otherEnd(in)
	if socket == "" {
		return -1
	}
	n.Lock()
	pids := maps.Clone(n.pids)
	n.Unlock()
	for slot, pid := range pids {
		files, _ := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid))
		for _, file := range files {
			if target, _ := os.Readlink(file); target == socket {
				return slot
			}
		}
	}
	return -1
}

package main

import (
	"net"
	"os"
	"testing"
)

func TestTheCallerOfAConnectionIsFoundUntilItCloses(t *testing.T) {
	relay, err := net.Listen("tcp", address(0))
	if err != nil {
		t.Fatal(err)
	}
	defer relay.Close()
	out, err := net.Dial("tcp", relay.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	in, err := relay.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	n := newNetwork()
	n.admit(2, os.Getpid())
	if caller := n.callerOf(in); caller != 2 {
		t.Errorf("the caller is %d; does the kernel have tcp_diag?", caller)
	}
	out.Close()
	if caller := n.callerOf(in); caller != -1 {
		t.Errorf("the caller of a closed connection is %d", caller)
	}
}

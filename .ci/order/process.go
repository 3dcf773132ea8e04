package main

import (
	"errors"
	"os"
	"os/exec"
	"sync/atomic"
	"syscall"
)

// A process runs layers of a node. Other processes reach its port through a relay.
type process struct {
	*os.Process
	name                  string
	slot, port, relayPort int
	mayEnd, hasEnded      atomic.Bool
	ended                 chan struct{}
}

func (p *process) runs() bool { return p != nil && p.Process != nil && !p.hasEnded.Load() }

func signalAll(signal syscall.Signal, processes []*process) (err error) {
	for _, p := range processes {
		err = errors.Join(err, p.Signal(signal))
	}
	return err
}

// stop signals all processes before it waits for their ends.
func stop(signal syscall.Signal, processes ...*process) error {
	for _, p := range processes {
		p.mayEnd.Store(true)
	}
	err := signalAll(signal, processes)
	for _, p := range processes {
		err = errors.Join(err, await(p.name+" ends", patience, p.hasEnded.Load))
	}
	return err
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

package main

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"time"
)

//go:embed jobs.js
var jobsScript string

// A queue is the process of jobs.js, which writes its events to a file.
type queue struct {
	*run
	command    *exec.Cmd
	input      io.WriteCloser
	eventsPath string
}

func startQueue(r *run) (*queue, error) {
	q := &queue{run: r, command: exec.Command("node", "-e", jobsScript), eventsPath: filepath.Join(r.folder, "jobs.events")}
	q.command.Env = append(os.Environ(), "QUEUE="+r.tagged("order"))
	for slot := range r.cluster.slots {
		q.command.Args = append(q.command.Args, fmt.Sprint(r.cluster.redisPort(slot)))
	}
	events, err := os.Create(q.eventsPath)
	if err != nil {
		return nil, err
	}
	defer events.Close()
	q.command.Stdout = events
	if q.input, err = q.command.StdinPipe(); err != nil {
		return nil, err
	}
	if err := startChild(q.command, filepath.Join(r.folder, "jobs.log")); err != nil {
		return nil, err
	}
	go q.release()
	return q, nil
}

// release says how many jobs are due, until the input is closed. In a burst, those of the next seconds are due too.
func (q *queue) release() {
	var ahead time.Duration
	for start := now(); ; time.Sleep(50 * time.Millisecond) {
		if q.pace.sinceBurst() < 0 {
			ahead += 200 * time.Millisecond
		} else {
			ahead = 0
		}
		share := min(1, (now()-start+ahead).Seconds()/float64(q.seconds))
		if _, err := fmt.Fprintln(q.input, int(share*float64(q.jobs))); err != nil {
			return
		}
	}
}

func (q *queue) finish() error {
	fmt.Fprintln(q.input, q.jobs)
	q.input.Close()
	if err := q.command.Wait(); err != nil {
		return fmt.Errorf("BullMQ has failed, see jobs.log: %w", err)
	}
	file, err := os.Open(q.eventsPath)
	if err != nil {
		return err
	}
	defer file.Close()
	var events []event
	for decoder := json.NewDecoder(file); decoder.More(); {
		var e event
		if err := decoder.Decode(&e); err != nil {
			return err
		}
		events = append(events, e)
	}
	l := newLedger(events)
	l.print(q.report.faultAt)
	for _, failure := range l.failures(q.jobs) {
		q.report.fail(fmt.Errorf("BullMQ: %s", failure))
	}
	return nil
}

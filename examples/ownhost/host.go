package main

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/tenet-go/tenet/machine"
)

// host drives a core. Other goroutines may only send to events.
type host struct {
	core    machine.Machine
	timing  machine.Timed
	file    *stateFile
	execute func(machine.Effect) error // sends, applies or replies
	events  chan func()                // each gives the core at most one input

	timers  map[machine.Timer]time.Time
	effects machine.Queue
	// records are not durable yet, and batches has the numbers of their batches.
	records []machine.Record
	batches []machine.Seq
}

// recoverHost creates a core from the file. The protocol must be machine.Timed.
func recoverHost(protocol machine.Protocol, id machine.NodeID, file *stateFile, execute func(machine.Effect) error) *host {
	h := &host{
		timing: protocol.(machine.Timed), file: file, execute: execute,
		events: make(chan func(), 256), timers: map[machine.Timer]time.Time{},
	}
	var out machine.Output
	h.core = protocol.Recover(id, file.storage, &out)
	h.collect(&out)
	return h
}

// run is the loop. After an error the process must exit: the core is ahead of
// the disk, and a sync that has failed cannot be repeated.
func (h *host) run(ctx context.Context) error {
	ticker := time.NewTicker(10 * time.Millisecond)
	defer ticker.Stop()
	for {
		if err := h.settle(); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case <-ticker.C:
		case event := <-h.events:
			event()
		}
		// Inputs that arrived during the last write share the next one.
		for range len(h.events) {
			// A snapshot must be restored before the next input can replace it.
			if err := h.executeReady(); err != nil {
				return err
			}
			event := <-h.events
			event()
		}
		h.fireTimers()
	}
}

// settle writes records and executes effects until none are left.
func (h *host) settle() error {
	for {
		h.step(machine.Flush{})
		// Effects go first, so that a leader and its followers write in parallel.
		if err := h.executeReady(); err != nil {
			return err
		}
		if len(h.batches) == 0 {
			return nil
		}
		if err := h.file.write(h.records); err != nil {
			return err
		}
		// The steps below may add batches, which are not durable.
		durable := h.batches
		h.records, h.batches = nil, nil
		for _, seq := range durable {
			h.effects.Synced(seq)
			h.step(machine.Persisted{Seq: seq})
		}
	}
}

// executeReady leaves the effects that wait for an unwritten record in the queue.
func (h *host) executeReady() error {
	for e, ok := h.effects.Next(); ok; e, ok = h.effects.Next() {
		if err := h.execute(e); err != nil {
			return err
		}
	}
	return nil
}

func (h *host) step(in machine.Input) {
	var out machine.Output
	h.core.Step(in, &out)
	h.collect(&out)
}

// collect takes the output of a step, or of the recovery.
func (h *host) collect(out *machine.Output) {
	if len(out.Records) > 0 {
		h.records = append(h.records, out.Records...)
		h.batches = append(h.batches, out.Seq)
	}
	h.effects.Add(out)
	for _, change := range out.Timers {
		if change.Stop {
			delete(h.timers, change.Timer)
			continue
		}
		least, most := h.timing.Timeout(change.Timer)
		h.timers[change.Timer] = time.Now().Add(least + rand.N(most-least+1))
	}
}

// fireTimers reads each deadline just before it fires, because the step for one
// timer may stop or restart another.
func (h *host) fireTimers() {
	now := time.Now()
	for timer, deadline := range h.timers {
		if deadline.Before(now) {
			delete(h.timers, timer)
			h.step(machine.Fire{Timer: timer})
		}
	}
}

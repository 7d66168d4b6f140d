package bft

import (
	"context"
	"errors"
	"time"

	"github.com/tenet-go/tenet/bft/group"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
)

// history checks the commands that correct nodes apply, and the results that clients
// accept.
type history struct {
	*service.Run
	correct machine.NodeID // the highest ID of a correct node
	// states has the state after each number of commands.
	states []state
	// commands has all that were sent, by ID from 1.
	commands map[int]*command
	// floor is the highest count that a completed operation has returned.
	floor               int
	operations, unknown int
}

type command struct {
	operation
	index   int // at which it was applied, or 0
	refused bool
}

// genuine reports whether a correct node has had a state.
func (h *history) genuine(s state) bool {
	return s.Count >= 0 && s.Count < len(h.states) && h.states[s.Count] == s
}

func (h *history) observe(from machine.NodeID, event any) {
	if from > h.correct {
		return
	}
	switch e := event.(type) {
	case applied:
		if e.Index == len(h.states) {
			h.extend(e)
		}
		if e.State.Count != e.Index || !h.genuine(e.State) {
			h.Failf("agreement", "node %d has the state %q at index %d, which the commands before it do not lead to", from, e.State, e.Index)
		}
	case restored:
		if !e.Intact || !h.genuine(e.State) {
			h.Failf("snapshots are genuine", "node %d restores a snapshot that no correct node took, which begins with %q", from, e.State)
		}
	}
}

// extend adds a command that is applied for the first time at its index.
func (h *history) extend(e applied) {
	c := h.commands[e.Command]
	if c == nil || c.index != 0 || c.refused {
		h.Failf("exactly-once", "command %d is applied at index %d, but was applied before, reported as not applied, or never sent", e.Command, e.Index)
		return
	}
	c.index = e.Index
	h.states = append(h.states, h.states[e.Index-1].after(c.text()))
}

// do sends a command. lifetime is that of Call.
func (h *history) do(ctx context.Context, c *service.Client, o operation, lifetime time.Duration) error {
	o.id = len(h.commands) + 1
	sent, floor := &command{operation: o}, h.floor
	h.commands[o.id] = sent
	result, err := h.invoke(ctx, c, o, Call{Text: o.text(), Lifetime: lifetime})
	switch sent.refused = h.NotApplied("Do", err); {
	case sent.refused && sent.index != 0:
		h.Failf(service.NotAppliedIsTrue, "command %d was applied, and then returns: %v", o.id, err)
	case err == nil:
		h.accept(o, result, max(floor+1, sent.index), sent.index)
	case !sent.refused:
		h.unknown++
	}
	return err
}

func (h *history) query(ctx context.Context, c *service.Client, o operation, lifetime time.Duration) error {
	floor := h.floor
	result, err := h.invoke(ctx, c, o, Call{Query: true, Text: o.text(), Lifetime: lifetime})
	if h.ReadOnly("Query", err) == nil {
		h.accept(o, result, floor, len(h.states)-1)
	}
	return err
}

// invoke checks that a call fails if it exceeds a limit, and otherwise only for a reason.
func (h *history) invoke(ctx context.Context, c *service.Client, o operation, in Call) (string, error) {
	h.operations++
	result, err := Invoke.Call(ctx, c, in)
	excused := ctx.Err() != nil
	for _, reason := range []error{context.DeadlineExceeded, context.Canceled, group.ErrClosed, group.ErrExpired, service.ErrNoResponse} {
		excused = excused || errors.Is(err, reason)
	}
	if o.excessive() && err == nil || !o.excessive() && err != nil && !excused {
		h.Failf(service.APIContract, "a call of %d bytes with a result of %d bytes returns: %v", o.size, o.resultSize, err)
	}
	return result, err
}

func (o operation) excessive() bool {
	return o.size > group.MaxCommand || o.resultSize > group.MaxResult
}

// accept checks that a result is the state after least to most commands.
func (h *history) accept(o operation, result string, least, most int) {
	s := parseState(result)
	if s.Count < least || s.Count > most || !h.genuine(s) || result != pad(s.String(), o.resultSize) {
		h.Failf(service.Linearizability, "the operation %.20q returns %.40q, expected the state after %d to %d commands", o.text(), result, least, most)
		return
	}
	h.floor = max(h.floor, s.Count)
}

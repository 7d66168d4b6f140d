package logmodel

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Asked is what the clients of a Script have asked, and were told. It is an
// immutable value.
type Asked struct {
	script *Script
	// Clients has, for each command, what its client was told of each attempt.
	// The first element is for command 1.
	Clients [][]Telling
	// Reads has the reads in the order in which they are asked. The first is
	// read 1.
	Reads []Read
}

// Telling is the set of outcomes that a client was told of one attempt. It must
// not have both ToldApplied and ToldNotApplied.
type Telling uint8

// The outcomes.
const (
	ToldApplied Telling = 1 << iota
	ToldNotApplied
	ToldUnknown
)

// Read is a read of a client.
type Read struct {
	Asked bool
	// From is the index up to which the log was committed when the read was
	// asked.
	From uint64
	// Answers are the indexes in the answers to the read, in ascending order.
	Answers []uint64
	// Failed says that the read has failed because its node has stopped
	// leading.
	Failed bool
}

// NewAsked returns the clients before they have asked anything.
func NewAsked(s *Script) Asked {
	return Asked{s, make([][]Telling, s.Commands), make([]Read, s.Reads)}
}

// Offers returns the requests that clients and applications may make. applied
// has the index up to which each application has applied the log.
func (a *Asked) Offers(applied []uint64) []explore.Offer { return a.script.offers(a, applied) }

// After returns the clients after a step, and whether anything has changed.
// committed is the length of the log before the step. wrong describes an answer
// that does not fit its request, and is "" if there is none.
func (a *Asked) After(step *explore.Step, committed uint64) (next Asked, wrong string, changed bool) {
	if step.Event.Kind != explore.Ask && len(step.Replies) == 0 && len(step.Applies) == 0 {
		return *a, "", false
	}
	next = *a
	if step.Event.Kind == explore.Ask {
		next.ask(step.Event.Request.ID, committed)
	}
	note := func(err error) {
		if err != nil && wrong == "" {
			wrong = fmt.Sprintf("node %d answers %v", step.After.ID, err)
		}
	}
	for _, r := range step.Replies {
		note(next.answer(r))
	}
	for _, apply := range step.Applies {
		if c, ok := apply.Command.(replog.Committed); ok {
			for e := range c.Committed() {
				if e.Request != 0 {
					note(next.applied(e))
				}
			}
		}
	}
	return next, wrong, true
}

// ReadOf returns the number of the read with an ID, from 1 on, or 0 if there is
// none.
func (a *Asked) ReadOf(id machine.RequestID) int { return a.script.ReadOf(id) }

func (a *Asked) ask(id machine.RequestID, committed uint64) {
	if c, _ := a.script.attemptOf(id); c != 0 {
		a.Clients = slices.Clone(a.Clients)
		a.Clients[c-1] = append(slices.Clip(a.Clients[c-1]), 0)
	}
	if read := a.script.ReadOf(id); read != 0 {
		a.Reads = slices.Clone(a.Reads)
		a.Reads[read-1].Asked, a.Reads[read-1].From = true, committed
	}
}

// answer notes an answer of a node. Each answer must fit its request.
func (a *Asked) answer(r machine.Reply) error {
	result, ok := r.Result.(replog.Answered)
	if !ok {
		return fmt.Errorf("request %d by %v, which is a %T, expected a replog.Answered", r.ID, r.Result, r.Result)
	}
	answer := result.Answer()
	if r.ID == snapshotRequest || r.ID == transferRequest {
		return nil
	}
	if read := a.script.ReadOf(r.ID); read != 0 && a.Reads[read-1].Asked {
		a.Reads = slices.Clone(a.Reads)
		a.Reads[read-1].answer(answer)
		return nil
	}
	if answer.Outcome == replog.Done {
		return fmt.Errorf("request %d by %v, expected an entry", r.ID, r.Result)
	}
	return a.tell(r.ID, map[replog.Outcome]Telling{replog.Nothing: ToldNotApplied, replog.Unknown: ToldUnknown}[answer.Outcome])
}

func (r *Read) answer(a replog.Answer) {
	if a.Outcome != replog.Done {
		r.Failed = true
		return
	}
	if at, found := slices.BinarySearch(r.Answers, a.Index); !found {
		r.Answers = slices.Insert(slices.Clone(r.Answers), at, a.Index)
	}
}

// tell notes what the client is told about an attempt.
func (a *Asked) tell(id machine.RequestID, fate Telling) error {
	c, attempt := a.script.attemptOf(id)
	if c == 0 || attempt > len(a.Clients[c-1]) {
		return fmt.Errorf("request %d, which was not asked", id)
	}
	a.Clients = slices.Clone(a.Clients)
	a.Clients[c-1] = slices.Clone(a.Clients[c-1])
	a.Clients[c-1][attempt-1] |= fate
	return nil
}

// applied notes that the client of an entry is told that its command is applied.
// The entry must be the one that it has proposed.
func (a *Asked) applied(e replog.Entry) error {
	if c, _ := a.script.attemptOf(e.Request); c != 0 && e.Data != Data(c) {
		return fmt.Errorf("request %d, for command %d, by the entry %q at %d", e.Request, c, e.Data, e.Index)
	}
	return a.tell(e.Request, ToldApplied)
}

// isApplied reports whether the client was told that a command is applied.
func (a *Asked) isApplied(command int) bool {
	return slices.ContainsFunc(a.Clients[command-1], func(t Telling) bool { return t&ToldApplied != 0 })
}

// Told reports whether any client was told that.
func (a *Asked) Told(fate Telling) bool {
	return slices.ContainsFunc(a.Clients, func(attempts []Telling) bool {
		return slices.ContainsFunc(attempts, func(t Telling) bool { return t&fate != 0 })
	})
}

// AppendTo appends the canonical encoding to b.
func (a *Asked) AppendTo(b []byte) []byte {
	for _, attempts := range a.Clients {
		b = binary.AppendUvarint(b, uint64(len(attempts)))
		for _, told := range attempts {
			b = append(b, byte(told))
		}
	}
	for _, r := range a.Reads {
		b = append(b, wire.Bit(r.Asked), wire.Bit(r.Failed))
		b = wire.AppendUintList(binary.AppendUvarint(b, r.From), r.Answers)
	}
	return b
}

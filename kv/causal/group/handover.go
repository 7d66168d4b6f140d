package group

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/machine"
)

// HandOver waits until the nodes in stay have every write that was visible on
// this node or on the nodes in leave before the call. The leaving nodes can
// then be stopped. Call it on a node that stays, before removing any node from
// the peer lists.
//
// A leaving node that does not respond within Config.Patience plus two
// anti-entropy rounds is presumed dead. HandOver does not wait for writes that
// exist only on that node.
func (s *Store) HandOver(ctx context.Context, leave, stay []machine.NodeID) error {
	if err := s.handOver(ctx, leave, stay); err != nil {
		return fmt.Errorf("causal: hand over at node %d: %w", s.id, err)
	}
	return nil
}

func (s *Store) handOver(ctx context.Context, leave, stay []machine.NodeID) error {
	var all clock.Vector
	patient, cancel := s.rt.WithTimeout(ctx, s.patience)
	defer cancel()
	err := s.survey(patient, leave, func(r report) bool {
		all.Merge(r.shown)
		return true
	})
	if silent := ctx.Err() == nil && errors.Is(err, context.DeadlineExceeded); err != nil && !silent {
		return err
	}
	if err := s.await(ctx, all, func() { all = s.shown.Seen().Clone() }); err != nil {
		return err
	}
	return s.survey(ctx, stay, func(r report) bool { return causal.Covers(r.shown, all) })
}

// surveyPause is the interval between queries to one node.
const surveyPause = 100 * time.Millisecond

// survey polls other nodes for their version vectors, each until enough accepts
// its response.
func (s *Store) survey(ctx context.Context, nodes []machine.NodeID, enough func(report) bool) error {
	// The ID is random, so that a response to an earlier incarnation does not
	// match.
	question, answers := note{survey: s.rt.Rand().Uint64()}, make(chan report, len(nodes))
	s.surveys.Store(question.survey, answers)
	defer s.surveys.Delete(question.survey)
	nodes = slices.DeleteFunc(slices.Clone(nodes), func(id machine.NodeID) bool { return id == s.id })
	for again := s.rt.After(0); len(nodes) > 0; {
		select {
		case <-sched.Case(s.rt, again):
			for _, id := range nodes {
				s.group.Tell(id, question)
			}
			again = s.rt.After(surveyPause)
		case r := <-sched.Case(s.rt, answers):
			if slices.Contains(nodes, r.from) && enough(r) { // a node may respond twice
				nodes = slices.DeleteFunc(nodes, func(id machine.NodeID) bool { return id == r.from })
			}
		case <-sched.Case(s.rt, s.group.Stopped()):
			return outcome.NotApplied(s.group.Err())
		case <-sched.Wait(s.rt, ctx.Done()):
			return outcome.NotApplied(fmt.Errorf("the nodes %v are behind, partitioned or down: %w", nodes, outcome.ContextErr(ctx)))
		}
	}
	return nil
}

// report is another node's response to a survey.
type report struct {
	from  machine.NodeID
	shown clock.Vector
}

// note is a survey query or, with a vector, a response. A digest is not enough:
// it may be stale, and it includes updates that are not durable.
type note struct {
	survey uint64
	shown  *clock.Vector
}

const surveyBytes = 8

// AppendTo implements machine.Data.
func (n note) AppendTo(b []byte) []byte {
	if b = binary.BigEndian.AppendUint64(b, n.survey); n.shown != nil {
		b = n.shown.AppendTo(b)
	}
	return b
}

// Express implements machine.Express, so that a node on a full link is not presumed dead.
func (n note) Express() (ahead machine.Message, replaces bool) { return n, true }

func (n note) String() string { return fmt.Sprintf("survey %d: %v", n.survey, n.shown) }

// told handles a note. A malformed note is treated as lost. A halted node does
// not respond, since it no longer forwards updates.
func (s *Store) told(from machine.NodeID, b []byte) {
	if len(b) < surveyBytes {
		return
	}
	survey, vector := binary.BigEndian.Uint64(b), b[surveyBytes:]
	if len(vector) == 0 {
		_, _ = s.try(clock.Vector{}, func() { s.group.Tell(from, note{survey, new(s.shown.Seen().Clone())}) })
		return
	}
	shown, err := clock.DecodeVector(vector)
	if answers, open := s.surveys.Load(survey); open && err == nil {
		select {
		case answers.(chan report) <- report{from, shown}:
		default:
		}
	}
}

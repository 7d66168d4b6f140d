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

// HandOver waits until the nodes that stay show all that this node and those that
// leave have shown before the call. Then those can be stopped. Call it at a node
// that stays, while all are still in the lists of peers.
//
// A node that leaves and does not answer for Patience and two rounds of digests is
// taken for dead: the writes that only it has are not waited for.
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
	err := s.survey(patient, leave, func(shown clock.Vector) bool {
		all.Merge(shown)
		return true
	})
	if silent := ctx.Err() == nil && errors.Is(err, context.DeadlineExceeded); err != nil && !silent {
		return err
	}
	if err := s.await(ctx, all, func() { all = s.shown.Seen().Clone() }); err != nil {
		return err
	}
	return s.survey(ctx, stay, func(shown clock.Vector) bool { return causal.Covers(shown, all) })
}

// surveyPause is the time between two questions to one node.
const surveyPause = 100 * time.Millisecond

// survey asks other nodes what they show, each until its answer is enough.
func (s *Store) survey(ctx context.Context, nodes []machine.NodeID, enough func(clock.Vector) bool) error {
	// The number is random, so that no answer to an earlier life of the node fits.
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
			if enough(r.shown) {
				nodes = slices.DeleteFunc(nodes, func(id machine.NodeID) bool { return id == r.from })
			}
		case <-sched.Case(s.rt, s.group.Stopped()):
			return outcome.NotApplied(s.group.Err())
		case <-sched.Wait(s.rt, ctx.Done()):
			return outcome.NotApplied(fmt.Errorf("the nodes %v are behind, cut off or down: %w", nodes, outcome.ContextErr(ctx)))
		}
	}
	return nil
}

// report is what another node has answered.
type report struct {
	from  machine.NodeID
	shown clock.Vector
}

// note is the question of a survey or, with a vector, an answer. A digest would not
// do: it may be old, and counts what is not durable.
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

func (n note) String() string { return fmt.Sprintf("survey %d: %v", n.survey, n.shown) }

// told takes a note. One that is malformed counts as lost. A node that has halted
// does not answer, since it passes nothing on.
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

package limits

import (
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/diagram"
	"github.com/tenet-go/tenet/internal/check/protocols/paxosmodel"
	"github.com/tenet-go/tenet/paxos"
)

// duel returns the scheduler for three acceptors and two proposers. It avoids
// the steps in which an acceptor votes.
func duel() (*scheduler, error) {
	system, err := paxosmodel.System(paxosmodel.Config{Acceptors: 3, Proposers: 2, Clients: 2, Network: explore.Once})
	if err != nil {
		return nil, err
	}
	s := &scheduler{system: system, avoid: func(step *explore.Step) bool {
		return len(step.Records) > 0 && step.Action == paxos.ActionPhase2b
	}}
	return s.start(), nil
}

// lasso runs until the state before a timer repeats, apart from a shift of all
// rounds. It returns the number of events before the loop, and the shift. It
// fails unless the loop is fair: each event that is pending at its start must
// have happened, or have been canceled by its node, at its end.
func lasso(s *scheduler) (stem int, shift uint64, err error) {
	type visit struct {
		taken int
		round uint64
	}
	visited := map[string]visit{}
	for len(s.queue) > 0 && s.taken < maxDrawn {
		i := s.choose()
		if s.queue[i].Kind == explore.Fire {
			state, round := relative(s)
			if first, again := visited[state]; again {
				if oldest := s.queue[0]; oldest.since <= first.taken {
					return 0, 0, fmt.Errorf("the loop is not fair: %v stays pending", oldest.Event)
				}
				return first.taken, round - first.round, nil
			}
			visited[state] = visit{s.taken, round}
		}
		if err := s.take(i); err != nil {
			return 0, 0, err
		}
	}
	return 0, 0, errors.New("the scheduler found no loop")
}

// relative describes the nodes and the queue while only timers and avoided
// events are pending. Rounds are relative to the last node's round, which it also
// returns: Paxos only compares and increments them. The description omits the
// count of failed ballots, which only sets the durations of timers.
func relative(s *scheduler) (state string, base uint64) {
	base = s.nodes[len(s.nodes)-1].Innermost().(*paxos.Proposer).Ballot().Round
	round := func(r uint64) any {
		if r == 0 {
			return "none"
		}
		return int64(r - base)
	}
	ballot := func(b paxos.Ballot) any { return []any{round(b.Round), b.Proposer} }
	var all []any
	for _, n := range s.nodes {
		switch m := n.Innermost().(type) {
		case *paxos.Proposer:
			all = append(all, m.Phase(), ballot(m.Ballot()), round(m.Heard()), m.Own(), ballot(m.Vote().Ballot), m.Vote().Value, m.Answers(), m.Requests())
		case *paxos.Acceptor:
			a := m.State()
			all = append(all, a.Standing(), ballot(a.Promised()), ballot(a.Vote().Ballot), a.Vote().Value)
		}
	}
	for _, p := range s.queue {
		if t, is := p.Timer.(paxos.RetryTimer); is {
			all = append(all, p.Node, round(t.Round), t.Overtaken)
		} else if m, is := p.Envelope.Message.(paxos.Accept); is {
			all = append(all, p.Node, ballot(m.Ballot), m.Value)
		} else {
			all = append(all, p.Event, base) // never equal to a shifted state
		}
	}
	return fmt.Sprintln(all...), base
}

// Paxos finds a fair, infinite run in which package paxos decides nothing.
func Paxos(w io.Writer) (*diagram.Diagram, error) {
	s, err := duel()
	if err != nil {
		return nil, err
	}
	stem, shift, err := lasso(s)
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(s.nodes, hasVoted) {
		return nil, errors.New("an acceptor has voted")
	}
	d, err := s.draw()
	if err != nil {
		return nil, err
	}
	d.Verdict, d.Reason = diagram.Violated, "Paxos never decides, although no message is lost and no node crashes."
	d.Loop, d.Ending = stem+1, fmt.Sprintf("The run repeats from step %d, forever, with all rounds higher by %d.", stem+1, shift)
	_, err = fmt.Fprintf(w, "paxos, 3 acceptors and 2 proposers: never decides\n"+
		"  events %d to %d repeat forever, with all rounds higher by %d each time\n"+
		"  fair: no event is delayed by more than %d others\n", stem+1, s.taken, shift, s.longest)
	return d, err
}

func hasVoted(n *explore.Node) bool {
	disk, is := n.Durable.(*paxos.AcceptorStorage)
	return is && disk.Vote() != paxos.Vote{}
}

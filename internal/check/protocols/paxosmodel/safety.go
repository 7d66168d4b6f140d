package paxosmodel

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/quorum"
)

// The names of the properties that always hold.
const (
	// Agreement says that all clients and nodes that know a decision know the
	// same one.
	Agreement = "agreement"
	// Validity says that the decision is a value that a client has proposed.
	Validity = "validity"
	// DecisionIsKept says that a decision that any client or node knows is found by
	// each ballot that begins from now on.
	DecisionIsKept = "decision is kept"
	// PromiseIsDurable says that an acceptor that has said to take part in a ballot
	// remembers it after a crash.
	PromiseIsDurable = "promise is durable"
	// OneValueABallot says that no ballot is used for two values.
	OneValueABallot = "one value a ballot"
	// AnswersFit says that each answer goes to a client that waits for it.
	AnswersFit = "answers fit"
)

func safety(acceptors quorum.System) []explore.Property {
	return []explore.Property{
		props.Always(Agreement, agreement),
		props.Always(Validity, validity),
		props.Always(DecisionIsKept, func(w *World) error { return decisionIsKept(w, acceptors) }),
		props.Always(PromiseIsDurable, promiseIsDurable),
		props.Always(OneValueABallot, oneValueABallot),
		props.Always(AnswersFit, answersFit),
	}
}

// holder is a client or node that knows a decision. Its text is made only when it
// is needed, because properties are checked in every world.
type holder struct {
	role string
	id   int
}

func (h holder) String() string { return fmt.Sprintf("%s %d", h.role, h.id) }

// decisions yields what clients and nodes take for the decision.
func (w *World) decisions(yield func(value string, who holder) bool) {
	for k, c := range w.ghost().Clients {
		if c.Told != "" && !yield(c.Told, holder{"client", k + 1}) {
			return
		}
	}
	for id, p := range w.proposers() {
		if p.Phase() == paxos.Decided && !yield(p.Vote().Value, holder{"proposer", int(id)}) {
			return
		}
	}
	for id, n := range w.acceptors() {
		if s := StorageOf(n); s.Standing() == paxos.Informed && !yield(s.Vote().Value, holder{"acceptor", int(id)}) {
			return
		}
	}
}

func agreement(w *World) error {
	var first holder
	var known string
	for value, who := range w.decisions {
		if first.id != 0 && value != known {
			return fmt.Errorf("%v has learned %q and %v has learned %q", first, known, who, value)
		}
		first, known = who, value
	}
	return nil
}

func validity(w *World) error {
	for value, who := range w.decisions {
		proposed := false
		for k, c := range w.ghost().Clients {
			proposed = proposed || c.Asked && value == Value(k)
		}
		if !proposed {
			return fmt.Errorf("%v has learned %q, which was never proposed", who, value)
		}
	}
	return nil
}

// decisionIsKept looks for a quorum of phase 1 whose highest vote is for another
// value than the decision, or that has no vote at all: a ballot that these
// acceptors promise would propose something else.
func decisionIsKept(w *World, acceptors quorum.System) error {
	for value, who := range w.decisions {
		lower := func(than paxos.Ballot) (set quorum.Set) {
			for id, n := range w.acceptors() {
				if s := StorageOf(n); s.Standing() == paxos.Voting && s.Vote().Ballot.Compare(than) <= 0 {
					set = acceptors.Add(set, id)
				}
			}
			return set
		}
		if set := lower(paxos.Ballot{}); acceptors.Phase1(set) {
			return fmt.Errorf("%v has learned %q, but the acceptors %v are a quorum and have not voted", who, value, acceptors.Nodes(set))
		}
		for id, n := range w.acceptors() {
			vote := StorageOf(n).Vote()
			if vote.Ballot == (paxos.Ballot{}) || vote.Value == value {
				continue
			}
			if set := lower(vote.Ballot); acceptors.Phase1(set) {
				return fmt.Errorf("%v has learned %q, but of the quorum %v, acceptor %d has the highest vote: %v", who, value, acceptors.Nodes(set), id, vote)
			}
		}
		return nil // all decisions are equal, or agreement is violated
	}
	return nil
}

func promiseIsDurable(w *World) error {
	for id, n := range w.acceptors() {
		said, rejoined := w.ghost().Said[id-1], w.ghost().Rejoined[id-1]
		if s := StorageOf(n); !rejoined && said.Compare(s.Promised()) > 0 {
			return fmt.Errorf("acceptor %d has promised ballot %v, but its storage has only %v", id, said, s.Promised())
		}
	}
	return nil
}

func oneValueABallot(w *World) error {
	if b := w.ghost().TwoValues; b != (paxos.Ballot{}) {
		return fmt.Errorf("two values were proposed in ballot %v", b)
	}
	return nil
}

func answersFit(w *World) error {
	if w.ghost().WrongAnswer {
		return errors.New("a client received a response without a pending request")
	}
	return nil
}

package paxos

import (
	"fmt"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// ProposerStorage is the storage of a proposer: the last round that it has used.
type ProposerStorage struct{ round uint64 }

// Round returns the last round that is durable, 0 before the first.
func (s *ProposerStorage) Round() uint64 { return s.round }

// Add adds a record.
func (s *ProposerStorage) Add(r machine.Record) error {
	round, ok := r.(RoundRecord)
	if !ok {
		return fmt.Errorf("paxos: storage of a proposer: a record of type %T (%v)", r, r)
	}
	if round.Round <= s.round {
		return fmt.Errorf("paxos: storage of a proposer: %v after round %d", r, s.round)
	}
	s.round = round.Round
	return nil
}

// Clone returns an independent copy.
func (s *ProposerStorage) Clone() machine.Durable { return &ProposerStorage{s.round} }

// AppendTo appends the canonical encoding to b.
func (s *ProposerStorage) AppendTo(b []byte) []byte { return wire.AppendUint(b, s.round) }

// AcceptorStorage is the storage of an acceptor. The zero value is empty.
type AcceptorStorage struct {
	standing Standing
	promised Ballot
	vote     Vote // if the acceptor is informed, its value is the chosen one
}

// Standing says whether an acceptor may vote.
type Standing uint8

// The standings.
const (
	// Silent acceptors have empty storage. They may have forgotten something, and
	// do not vote.
	Silent Standing = iota
	// Voting acceptors take part in ballots.
	Voting
	// Informed acceptors know the chosen value, and answer with it.
	Informed
)

var standings = [...]string{"silent", "voting", "informed"}

func (s Standing) String() string { return standings[s] }

// Standing says whether the acceptor may vote.
func (s *AcceptorStorage) Standing() Standing { return s.standing }

// Promised returns the lowest ballot in which the acceptor takes part.
func (s *AcceptorStorage) Promised() Ballot { return s.promised }

// Vote returns the last vote. Of an informed acceptor it returns the chosen value
// without a ballot.
func (s *AcceptorStorage) Vote() Vote { return s.vote }

// Add adds a record.
func (s *AcceptorStorage) Add(r machine.Record) error {
	var legal bool
	next := *s
	switch r := r.(type) {
	case JoinRecord:
		legal = r.New == (s.standing == Silent)
		next = AcceptorStorage{}
		if r.New {
			next.standing = Voting
		}
	case PromiseRecord:
		legal = s.standing == Voting && r.Ballot.Compare(s.promised) > 0
		next.promised = r.Ballot
	case VoteRecord:
		legal = s.standing == Voting && r.Vote.Ballot.Compare(s.promised) >= 0 && r.Vote.Ballot.Compare(s.vote.Ballot) > 0
		next.promised, next.vote = r.Vote.Ballot, r.Vote
	case DecisionRecord:
		legal = s.standing != Informed
		next = AcceptorStorage{standing: Informed, vote: Vote{Value: r.Value}}
	default:
		return fmt.Errorf("paxos: storage of an acceptor: a record of type %T (%v)", r, r)
	}
	if !legal {
		return fmt.Errorf("paxos: storage of an acceptor: %q cannot follow %q", r, s)
	}
	*s = next
	return nil
}

// Clone returns an independent copy.
func (s *AcceptorStorage) Clone() machine.Durable {
	clone := *s
	return &clone
}

// AppendTo appends the canonical encoding to b.
func (s *AcceptorStorage) AppendTo(b []byte) []byte {
	return s.vote.AppendTo(s.promised.AppendTo(append(b, byte(s.standing))))
}

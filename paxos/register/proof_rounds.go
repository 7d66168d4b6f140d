//go:build proof

package register

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
)

// Division by EpochRounds makes the solver ten times slower. So the proof of the node
// knows the epoch of a round only through the contracts and the axiom of this file.
// The theorem divisionOrdersRounds proves that axiom for the real arithmetic.

func epochOf(b paxos.Ballot) uint64 {
	if b.Round == 0 {
		return 0
	}
	return meaning.epoch(b.Round)
}

func firstRoundOf(b paxos.Ballot) uint64 { return meaning.firstRound(epochOf(b)) }

func isOpening(b paxos.Ballot) bool { return b.Round <= firstRoundOf(b) }

// isUsable reports whether nodes take part in the round of a ballot.
func isUsable(b paxos.Ballot) bool { return isOpening(b) || b.Round-firstRoundOf(b) <= usedRounds }

//proof:trusted EpochOf it divides the round by `EpochRounds`
func epochContract(b paxos.Ballot) uint64 {
	epoch := EpochOf(b)
	proof.Assert("the ballot has that epoch", epoch == epochOf(b))
	return epoch
}

//proof:trusted opens it recognizes the first round of an epoch
func opensContract(b paxos.Ballot) bool {
	is := opens(b)
	proof.Assert("the ballot is an opening", is == isOpening(b))
	return is
}

//proof:trusted opening it returns the first round of an epoch
func openingContract(epoch uint64) paxos.Ballot {
	proof.Assert("the epoch is in range", epoch <= LastEpoch)
	b := opening(epoch)
	proof.Assert("the ballot opens that epoch", epochOf(b) == epoch && isOpening(b))
	return b
}

//proof:trusted inUse it accepts only the first 9 * 10^12 rounds of an epoch
func inUseContract(b paxos.Ballot) bool {
	is := inUse(b)
	proof.Assert("the round is usable", !is || isUsable(b))
	return is
}

// position is a round with its epoch, and the first round of that epoch.
type position struct{ round, epoch, first uint64 }

func (p position) isInItsEpoch() bool {
	return p.first <= p.round && p.round-p.first < EpochRounds && (p.epoch > LastEpoch || p.first <= paxos.MaxRound)
}

// isApartFrom reports whether the epoch of p ends before that of q, if it is lower.
func (p position) isApartFrom(q position) bool {
	return p.epoch >= q.epoch || p.first < q.first && q.first-p.first >= EpochRounds
}

func areOrdered(p, q position) {
	proof.Assert("epochs are successive ranges of rounds", p.isInItsEpoch() && q.isInItsEpoch() && p.isApartFrom(q) && q.isApartFrom(p))
}

//proof:axiom epochs are successive ranges of `EpochRounds` rounds
func roundsAreOrdered(a, b paxos.Ballot) {
	areOrdered(position{a.Round, epochOf(a), firstRoundOf(a)}, position{b.Round, epochOf(b), firstRoundOf(b)})
}

//proof:theorem
func divisionOrdersRounds(a, b uint64) {
	divide := func(round uint64) position {
		return position{round, round / EpochRounds, round / EpochRounds * EpochRounds}
	}
	areOrdered(divide(a), divide(b))
}

// aroundRecord compares each new promise or vote with the promise before it.
//
//proof:around (*Node).record
func aroundRecord(n *Node, out *machine.Output, batch ...machine.Record) machine.Seq {
	promised := contentOf(n.acceptor).promised
	switch r := batch[0].(type) {
	case paxos.PromiseRecord:
		roundsAreOrdered(promised, r.Ballot)
	case paxos.VoteRecord:
		roundsAreOrdered(promised, r.Vote.Ballot)
	}
	return n.record(out, batch...)
}

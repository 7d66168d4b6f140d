package paxoscommit

import (
	"bytes"
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
	core "github.com/tenet-go/tenet/twopc/paxoscommit"
)

// disk is what a node has written.
type disk struct {
	// stored includes the records that are not durable yet.
	stored *core.Storage
	// batches has the batch of the last record on each topic, if this incarnation wrote it.
	batches   map[topic]machine.Seq
	persisted machine.Seq
}

// topic is a part of the storage.
type topic struct {
	part  part
	txn   twopc.Txn
	round uint64
}

type part int

const (
	otherPart part = iota
	epochPart
	roundPart
	votersPart
	endsPart
	branchPart
	forgottenPart
	reportPart
)

func topicOf(record machine.Data) topic {
	switch r := record.(type) {
	case core.EpochRecord:
		return topic{part: epochPart}
	case core.RoundRecord:
		return topic{part: roundPart, round: r.Round}
	case core.VotersRecord:
		return topic{part: votersPart, txn: r.Txn}
	case core.EndRecord:
		return topic{part: endsPart}
	case twopc.PreparedRecord:
		return topic{part: branchPart, txn: r.Txn}
	case twopc.CommittedRecord:
		return topic{part: branchPart, txn: r.Txn}
	case twopc.ForgottenRecord:
		return topic{part: forgottenPart, txn: r.Txn}
	case core.Report:
		return topic{part: reportPart, txn: r.Txn}
	}
	return topic{part: otherPart}
}

func (m *monitor) store(r machine.Record, batch machine.Seq) {
	m.batches[topicOf(unstamped(r))] = batch
	m.demand(m.stored.Add(r) == nil, r, "its storage rejects that")
}

// checkDurable demands that a message or a response agrees with the node's records,
// and waits for them.
func (m *monitor) checkDurable(effect machine.Data, after machine.Seq) {
	needs := func(recorded bool, t topic) {
		m.demand(recorded, effect, "its records do not say that")
		m.demand(m.batches[t] <= max(after, m.persisted), effect, "does not wait until that is durable")
	}
	switch e := effect.(type) {
	case twopc.Began:
		needs(m.stored.Epoch() == e.Txn.Epoch, topic{part: epochPart})
	case twopc.Forgotten:
		needs(m.stored.State(e.Txn) == twopc.BranchAbsent, topic{part: forgottenPart, txn: e.Txn})
	case twopc.Ack:
		needs(m.stored.State(e.Txn) != twopc.BranchPrepared, topic{part: branchPart, txn: e.Txn})
	case core.Vote:
		needs(e.Txn.Coordinator == m.id || m.stored.State(e.Txn) == twopc.BranchPrepared, topic{part: branchPart, txn: e.Txn})
		needs(e.Txn.Coordinator != m.id || m.factsOf(e.Txn).open, topic{part: votersPart, txn: e.Txn})
	case core.Claim:
		needs(m.stored.Round() >= e.Ballot.Round, topic{part: roundPart, round: e.Ballot.Round})
	case core.Report:
		r := m.stored.Report(e.Txn)
		needs(!m.stored.Gone(e.Txn) && r.Promised == e.Promised && r.Accepted == e.Accepted && r.Yes.Equal(e.Yes), topic{part: reportPart, txn: e.Txn})
	case core.Horizon:
		needs(!slices.ContainsFunc(m.stored.Open(), func(r core.VotersRecord) bool { return e.Covers(r.Txn) }), topic{part: endsPart})
	}
}

// checkSummary demands that the records for a rewrite of the log add up to the storage.
func (m *monitor) checkSummary() {
	var rewritten core.Storage
	for _, r := range m.stored.Records() {
		m.demand(rewritten.Add(unstamped(r)) == nil, r, "that cannot follow the earlier records of its summary")
	}
	m.demand(bytes.Equal(rewritten.AppendTo(nil), m.stored.AppendTo(nil)), m.stored.Records(), "that summary lacks a part of its storage")
}

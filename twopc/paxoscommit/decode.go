package paxoscommit

import (
	"fmt"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/twopc"
)

// Codec decodes messages and records. It is a machine.Codec. It accepts only
// what AppendTo appends: each value has one encoding.
type Codec struct{}

// DecodeMessage decodes a message.
func (Codec) DecodeMessage(b []byte) (machine.Message, error) {
	r := reader{wire.NewReader(b)}
	var m machine.Message
	switch tag := r.Byte("the kind of message"); tag {
	case tagPrepare:
		m = Prepare{r.txn(), r.nodes()}
	case tagVote:
		m = Vote{r.txn(), r.nodes()}
	case tagClaim:
		m = Claim{r.txn(), r.ballot()}
	case tagProposal:
		m = Proposal{r.txn(), r.ballot(), r.values()}
	case tagReport:
		m = r.report()
	case tagGone:
		m = Gone{r.txn()}
	case tagInquiry:
		m = Inquiry{}
	case tagHorizon:
		m = r.horizon()
	default:
		shared, err := twopc.Codec{}.DecodeMessage(b)
		switch shared.(type) {
		case twopc.Decision, twopc.Ack:
			return shared, nil
		case nil:
			return nil, fmt.Errorf("paxoscommit: %w", err)
		}
		r.Fail("%v is a message of two-phase commit only", shared)
	}
	return wire.Finish(r.Reader, "paxoscommit: message", m)
}

// DecodeRecord decodes a record.
func (Codec) DecodeRecord(b []byte) (machine.Record, error) {
	r := reader{wire.NewReader(b)}
	var record machine.Record
	switch tag := r.Byte("the kind of record"); tag {
	case tagEpoch:
		record = EpochRecord{r.Uvarint("the epoch")}
	case tagRound:
		record = RoundRecord{r.Uvarint("the round")}
	case tagVoters:
		record = VotersRecord{r.txn(), r.nodes()}
	case tagEnd:
		record = EndRecord{r.txn()}
	case tagReport:
		record = r.report()
	case tagHorizon:
		record = r.horizon()
	default:
		shared, err := twopc.Codec{}.DecodeRecord(b)
		switch shared.(type) {
		case twopc.PreparedRecord, twopc.CommittedRecord, twopc.AbortedRecord, twopc.ForgottenRecord:
			return shared, nil
		case nil:
			return nil, fmt.Errorf("paxoscommit: %w", err)
		}
		r.Fail("%v is a record of two-phase commit only", shared)
	}
	return wire.Finish(r.Reader, "paxoscommit: record", record)
}

type reader struct{ *wire.Reader }

func (r reader) txn() twopc.Txn {
	return twopc.Txn{Coordinator: r.Node(), Epoch: r.Uvarint("the epoch"), Number: r.Uvarint("the number")}
}

func (r reader) ballot() paxos.Ballot {
	return paxos.Ballot{Round: r.AtMost("the round", paxos.MaxRound), Proposer: r.Node()}
}

func (r reader) nodes() (set twopc.NodeSet) {
	for i := range r.Count("the number of nodes") {
		if set = append(set, r.Node()); i > 0 && set[i-1] >= set[i] {
			r.Fail("node %d after node %d, expected ascending order", set[i], set[i-1])
			return nil
		}
	}
	return set
}

func (r reader) values() Values {
	v := Values{r.nodes(), r.nodes()}
	if !v.Yes.Within(v.Voters) {
		r.Fail("%v, expected yes votes only from voters", v)
	}
	return v
}

func (r reader) report() Report {
	m := Report{r.txn(), r.ballot(), r.ballot(), r.values()}
	if m.Accepted.Compare(m.Promised) > 0 {
		r.Fail("ballot %v is accepted, expected at most the promised one, %v", m.Accepted, m.Promised)
	}
	return m
}

func (r reader) horizon() Horizon {
	h := Horizon{Next: r.txn()}
	last := h.key()
	for range r.CountOf("the number of open transactions", 3) {
		t := r.txn()
		if t.Compare(last) <= 0 || t.Compare(h.Next) >= 0 {
			r.Fail("the open transaction %v, expected one between %v and %v", t, last, h.Next)
			break
		}
		h.Open, last = append(h.Open, t), t
	}
	return h
}

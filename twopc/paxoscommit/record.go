package paxoscommit

import (
	"encoding/binary"
	"fmt"

	"github.com/tenet-go/tenet/twopc"
)

// The records of coordinators and leaders. Acceptors write Report and Horizon,
// and participants the same records as in package twopc.
type (
	// EpochRecord precedes the first transaction of an epoch.
	EpochRecord struct{ Epoch uint64 }
	// RoundRecord precedes the first message of a ballot, so that no ballot is
	// used twice.
	RoundRecord struct{ Round uint64 }
	// VotersRecord precedes the vote of the coordinator. So a transaction that
	// can commit stays before the horizon, also after a crash.
	VotersRecord struct {
		Txn    twopc.Txn
		Voters twopc.NodeSet
	}
	// EndRecord says that a transaction is aborted, or that all voters have
	// acknowledged its commit.
	EndRecord struct{ Txn twopc.Txn }
)

func (r EpochRecord) String() string  { return fmt.Sprintf("epoch %d", r.Epoch) }
func (r RoundRecord) String() string  { return fmt.Sprintf("round %d", r.Round) }
func (r VotersRecord) String() string { return fmt.Sprintf("voters of %v are %v", r.Txn, r.Voters) }
func (r EndRecord) String() string    { return fmt.Sprintf("end of %v", r.Txn) }

// AppendTo appends the canonical encoding to b.
func (r EpochRecord) AppendTo(b []byte) []byte {
	return binary.AppendUvarint(append(b, tagEpoch), r.Epoch)
}

// AppendTo appends the canonical encoding to b.
func (r RoundRecord) AppendTo(b []byte) []byte {
	return binary.AppendUvarint(append(b, tagRound), r.Round)
}

// AppendTo appends the canonical encoding to b.
func (r VotersRecord) AppendTo(b []byte) []byte {
	return r.Voters.AppendTo(r.Txn.AppendTo(append(b, tagVoters)))
}

// AppendTo appends the canonical encoding to b.
func (r EndRecord) AppendTo(b []byte) []byte { return r.Txn.AppendTo(append(b, tagEnd)) }

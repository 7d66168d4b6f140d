package assumed

// The checks that the proofs of Raft and Multi-Paxos share.

import (
	"math"
	"slices"

	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/raft"
)

// checkStorage tells the faults of an operator apart by the data directory's identity,
// which each tool marks. Storage that nothing explains is a violation.
func (h *hosted) checkStorage(s start) {
	id := h.place.Identity
	isRecovered := datadir.Recoveries(id.Origin) > 0
	h.scope(NoSurvive, !isRecovered)
	h.scope(NoRestore, !id.Restored || isRecovered)
	h.scope(NoRepair, !id.Repaired)
	switch {
	case s.isFirst:
		h.require(EmptyStart, s.isEmpty || id.Restored || id.Repaired, "it has records at its first start")
	case !s.hadFault:
		h.checkRecovery(s)
	case !id.Repaired:
		h.scope(NoLostDisk, s.isIntact)
	}
}

// checkProposals checks a number of IDs, from first on, against those of the proposals
// that wait at the node.
func (h *hosted) checkProposals(first machine.RequestID, count uint64, waiting []machine.RequestID) {
	h.require(NoIDWrapping, count <= math.MaxUint64-uint64(first), "%d proposals begin with the ID %d", count, first)
	isInUse := slices.ContainsFunc(waiting, func(id machine.RequestID) bool {
		return first <= id && uint64(id-first) < count
	})
	h.require(NewProposalIDs, !isInUse, "one of the %d IDs from %d on is that of a proposal that waits", count, first)
}

// isProbe reports whether a message comes from a machine.Auditor, and so is no output of
// a step. The proofs let a node receive any such message.
func isProbe(m machine.Message) bool {
	switch m.(type) {
	case raft.Digest, multipaxos.Digest:
		return true
	}
	return false
}

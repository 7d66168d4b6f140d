package bft

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/bft"
	"github.com/tenet-go/tenet/internal/harness/services/steps"
	"github.com/tenet-go/tenet/machine"
)

// watch checks that a correct node sends a vote only once it is durable, and adopts
// only certificates of a quorum.
func (s *simulation) watch(n *steps.Node) steps.Rules {
	batches := map[string]machine.Seq{} // of the node's signatures
	return func(_ machine.Input, _ machine.Machine, out *machine.Output) (err error) {
		if n.ID > s.work.correct {
			return nil
		}
		for _, record := range out.Records {
			switch r := record.(type) {
			case bft.Vote:
				batches[r.Bytes], s.signed[r] = out.Seq, true
			case bft.Certificate:
				err = cmp.Or(err, s.checkCertificate(r))
			}
		}
		for _, send := range out.Sends {
			var signature string
			switch m := send.Message.(type) {
			case bft.Vote:
				signature = m.Bytes
			case bft.Proposal:
				signature = m.Signature
			}
			if seq := batches[signature]; send.After < seq && !n.Persisted(seq) {
				return fmt.Errorf("it sends %.100v before its vote is durable", send.Message)
			}
		}
		return err
	}
}

func (s *simulation) checkCertificate(c bft.Certificate) error {
	var signers []machine.NodeID
	for _, by := range c.Signatures {
		genuine := by.Signer > s.work.correct || s.signed[bft.Vote{Statement: c.Statement, Signature: by}]
		if genuine && !slices.Contains(signers, by.Signer) {
			signers = append(signers, by.Signer)
		}
	}
	if nodes := s.World.Int("nodes"); len(signers) < nodes-(nodes-1)/3 {
		return fmt.Errorf("it adopts %v, for which only the nodes %v can have voted", c, signers)
	}
	return nil
}

// SnapshotObserver is a network that wants to know the snapshots that its node signs.
type SnapshotObserver interface {
	SignsSnapshot(height uint64, hash bft.Digest)
}

// SignsSnapshot checks that correct nodes take the same snapshots after the same blocks.
// The hash includes the sessions.
func (n routed) SignsSnapshot(height uint64, hash bft.Digest) {
	s := n.s
	if n.process.Machine.ID > s.work.correct {
		return
	}
	s.snapshots[height] = cmp.Or(s.snapshots[height], hash)
	if interval := uint64(s.work.public.CheckpointBlocks); height%interval != 0 {
		s.World.Failf("checkpoints agree", "%s signs a snapshot at height %d, expected one every %d blocks", n.process.Name, height, interval)
	} else if s.snapshots[height] != hash {
		s.World.Failf("checkpoints agree", "%s signs a snapshot at height %d that differs from an earlier one", n.process.Name, height)
	}
}

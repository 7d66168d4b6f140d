//go:build proof

package quorum

import (
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/machine"
)

// Listed is Members without the copy. It exists only in proofs.
func (s System) Listed() []machine.NodeID { return s.members }

// Same reports whether t is a copy of s. It exists only in proofs.
func (s System) Same(t System) bool {
	return proof.Same(s.members, t.members) && proof.Same(s.rules, t.rules)
}

//go:build proof

package quorum

import "github.com/tenet-go/tenet/machine"

// Listed is Members without the copy. It exists only in proofs.
func (s System) Listed() []machine.NodeID { return s.members }

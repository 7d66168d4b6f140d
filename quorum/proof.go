//go:build proof

package quorum

import "github.com/tenet-go/tenet/machine"

// Listed is Members without the copy. It exists only in proofs.
func (s System) Listed() []machine.NodeID { return s.members }

// Rules are what decides on a quorum. They exist only in proofs.
type Rules []rule

// Rules returns the system's own slice.
func (s System) Rules() Rules { return s.rules }

// Encoded is Encode. It exists only in proofs.
func (s System) Encoded() string { return s.encoded }

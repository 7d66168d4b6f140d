//go:build proof

package quorum

import "github.com/tenet-go/tenet/machine"

// Listed is Members without the copy. It exists only in proofs.
func (s System) Listed() []machine.NodeID { return s.members }

// Same reports whether t is a copy of s. It exists only in proofs.
func (s System) Same(t System) bool { return same(s.members, t.members) && same(s.rules, t.rules) }

func same[E any](a, b []E) bool { return len(a) == len(b) && (len(a) == 0 || &a[0] == &b[0]) }

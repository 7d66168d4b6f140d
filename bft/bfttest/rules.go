package bfttest

import (
	"encoding/binary"
	"fmt"

	"github.com/tenet-go/tenet/bft"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/rules"
)

// number abbreviates a digest to 30 bits. A collision within one view would
// make the check fail.
func number(r bft.Ref) uint32 { return binary.BigEndian.Uint32(r.Digest[:]) >> 2 }

// bind maps a system to spec/bft/Simplex.tla. A vote counts when it becomes
// durable, and a commit when the application gets it.
func bind(s *explore.System) *rules.Binding {
	c := s.Ghost.(*ghost).cluster
	if c.Direct {
		return nil
	}
	return &rules.Binding{
		Constants: map[string]string{
			"Node": fmt.Sprintf("1..%d", c.Nodes), "Faulty": rules.Value(c.Traitors).String(), "View": "0..300", "Digest": "Nat",
			"Quorum": fmt.Sprintf(`{Q \in SUBSET Node : Cardinality(Q) = %d}`, c.Quorum()),
		},
		Infinite: true,
		Apply:    c.apply,
		Project:  c.project,
		Views: map[string]string{
			"final":    "code.final",
			"notarize": `{e \in notarize[self] : e[1] > code.final}`,
			"nullify":  `{v \in nullify[self] : v > code.final}`,
			"finalize": `{e \in finalize[self] : e[1] > code.final}`,
		},
	}
}

func (c *cluster) apply(step *explore.Step) (all []rules.Application) {
	id := step.After.ID
	if c.faulty(id) {
		return nil
	}
	for v, block := range synced(step) {
		switch b, p := number(v.Ref), block.Parent; v.Kind {
		case bft.Notarize:
			all = append(all, rules.Do("Propose", v.View, b, p.View, number(p)), rules.Do("Notarize", id, v.View, b, p.View, number(p)))
		case bft.Nullify:
			all = append(all, rules.Do("Nullify", id, v.View))
		default:
			all = append(all, rules.Do("Finalize", id, v.View, b))
		}
	}
	var tip []rules.Application // its ancestors are committed with it
	for _, a := range step.Applies {
		switch c := a.Command.(type) {
		case bft.Restore:
			all = append(all, rules.Do("Compact", id, c.View, number(c.Ref)))
		case bft.Commit:
			tip = []rules.Application{rules.Do("Commit", id, c.View, number(c.Ref))}
		}
	}
	return append(all, tip...)
}

// project returns the votes that a node would remember after a crash.
func (c *cluster) project(n *explore.Node) rules.Fields {
	if c.faulty(n.ID) {
		return nil
	}
	storage := n.Durable.(*bft.Storage)
	votes := func(kind bft.Kind) (all []any) {
		for _, r := range storage.Records() {
			if v, ok := r.(bft.Vote); ok && v.Kind == kind && kind == bft.Nullify {
				all = append(all, v.View)
			} else if ok && v.Kind == kind {
				all = append(all, rules.Tuple(v.View, number(v.Ref)))
			}
		}
		return all
	}
	return rules.Fields{"final": storage.Final().View, "notarize": votes(bft.Notarize), "nullify": votes(bft.Nullify), "finalize": votes(bft.Finalize)}
}

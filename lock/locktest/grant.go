package locktest

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/lock"
)

// grant is a grant of the rules.
type grant struct {
	id, resource int
	token        lock.Token
	shared       bool
}

// grantOf describes a holder. In simulations its note has its ID and mode. In
// models each session gets one exclusive grant. Shared holders use the guard of
// permit 0.
func grantOf(name string, h lock.Holder) grant {
	g := grant{id: int(h.Session), resource: slices.Index(names[:], name) * permits, token: h.Grant.Token}
	_, _ = fmt.Sscan(h.Note, &g.id, &g.shared)
	if !g.shared {
		g.resource += int(h.Grant.Permit)
	}
	return g
}

// serviceOf returns the table's counter, its holders by token, and the guards.
func serviceOf(n *explore.Node) (last uint64, held []grant, s *guarded) {
	s, simulated := n.Innermost().(*guarded)
	if !simulated {
		s = &guarded{Service: nodeOf(n).Service, seen: [resources]lock.Token{nodeOf(n).highest}}
	}
	table := s.Table()
	for _, name := range names {
		holding, err := lock.DecodeHolding(table.Query(lock.Who{Name: name}.Encode()))
		if err != nil {
			panic(err) // the table has written it
		}
		for _, h := range holding.Holders {
			held = append(held, grantOf(name, h))
		}
	}
	slices.SortStableFunc(held, func(g, h grant) int { return cmp.Compare(g.token, h.token) })
	return table.State().Last, held, s
}

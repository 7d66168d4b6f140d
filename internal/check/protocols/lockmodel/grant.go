package lockmodel

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/lock"
)

// Grant is a grant of the rules.
type Grant struct {
	ID, Resource int
	Token        lock.Token
	Shared       bool
}

// String is part of the names of events, which saved schedules contain.
func (g Grant) String() string {
	return fmt.Sprintf("{id:%d resource:%d token:%d shared:%t}", g.ID, g.Resource, g.Token, g.Shared)
}

// grantOf describes a holder. In simulations its note has its ID and mode. In
// models each session gets one exclusive grant. Shared holders use the guard of
// permit 0.
func grantOf(name string, h lock.Holder) Grant {
	g := Grant{ID: int(h.Session), Resource: slices.Index(names[:], name) * permits, Token: h.Grant.Token}
	_, _ = fmt.Sscan(h.Note, &g.ID, &g.Shared)
	if !g.Shared {
		g.Resource += int(h.Grant.Permit)
	}
	return g
}

// ServiceOf returns the table's counter, its holders by token, and the guards.
func ServiceOf(n *explore.Node) (last uint64, held []Grant, s *Guarded) {
	s, simulated := n.Innermost().(*Guarded)
	if !simulated {
		s = &Guarded{Service: nodeOf(n).Service, Seen: [Resources]lock.Token{nodeOf(n).highest}}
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
	slices.SortStableFunc(held, func(g, h Grant) int { return cmp.Compare(g.Token, h.Token) })
	return table.State().Last, held, s
}

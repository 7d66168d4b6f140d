package clusterid_test

import (
	"testing"

	"github.com/tenet-go/tenet/internal/clusterid"
)

func TestANodeWithANewAddressAndNewSeeds(t *testing.T) {
	own := cluster("a", 1, 2, 3)
	base := func() situation {
		s := named(clusterid.Arriving, 1, own)
		s.Moved = true
		return s
	}
	checkRules(t, base, []rule{
		{"no member responds", unchanged, "Wait", "may be a copy"},
		{"it has kept its address or a seed", func(s *situation) { s.Moved = false }, "Serve", ""},
		{"a member responds", func(s *situation) { s.add(card(2, own)) }, "Serve", ""},
		{"another node has moved too", func(s *situation) {
			s.add(card(2, own))
			s.reports[0].Quorum = false
		}, "Serve", ""},
		{"another copy is about to be refused", func(s *situation) {
			s.add(card(2, own))
			s.reports[0].Entering = true
		}, "Wait", "may be a copy"},
		{"only another cluster responds", func(s *situation) { s.add(card(4, cluster("b", 4))) }, "Wait", "may be a copy"},
		{"it is the only member", func(s *situation) { s.Members = ids(1) }, "Serve", ""},
		{"it is the only voter", func(s *situation) { s.Self.Committed.Voters = ids(1) }, "Serve", ""},
	})
}

func TestAJoinerWhoseSeedsAreSpelledDifferently(t *testing.T) {
	var none clusterid.Cluster
	// One of three seeds leads to a member.
	base := func() situation {
		s := named(clusterid.Entering, 3, none)
		s.add(card(7, cluster("a", 7, 8, 9)))
		s.reports[0].Seeds = []string{"10.0.0.7:1"}
		return s
	}
	checkRules(t, base, []rule{
		{"the others are silent", unchanged, "Wait", "has other seeds"},
		{"another leads to itself", func(s *situation) { s.SelfSeeded = true }, "Join", ""},
		{"another leads to a second joiner", func(s *situation) { s.add(card(4, none)) }, "Join", ""},
		{"another leads to an empty founder", func(s *situation) { s.add(card(1, none)) }, "Wait", "has other seeds"},
		{"another leads to itself, and it is a founder", func(s *situation) {
			s.SelfSeeded = true
			s.Self.Name = "name1"
		}, "Wait", "has other seeds"},
	})
}

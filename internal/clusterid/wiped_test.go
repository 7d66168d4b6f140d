package clusterid_test

import (
	"testing"
	"time"

	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/machine"
)

// wipedFounder returns node 1, which has founded a cluster alone and has withdrawn. Nodes
// 2 and 3 call it. They have last seen their own node 1 before it was founded.
func wipedFounder() situation {
	s := runningHost()
	s.Dynamic = true
	s.Self.Cluster = cluster("a", 1)
	s.Self.Withdrawn = true
	s.Members = ids(1)
	for _, id := range []machine.NodeID{2, 3} {
		r := peer(id, cluster("b", 1, 2, 3))
		r.Sought = false
		r.Listed = false
		r.LastSeen = earlier
		s.add(r)
	}
	return s
}

func TestAWipedFounderThatHasStarted(t *testing.T) {
	checkRules(t, wipedFounder, []rule{
		{"its former cluster calls", unchanged, "Stop: wiped", "as a separate cluster"},
		{"it has not withdrawn yet", func(s *situation) { s.Self.Withdrawn = false }, "Withdraw", ""},
		{"it has stopped before, and they are silent", func(s *situation) {
			s.Wiped = true
			s.YieldedTo = s.reports
			s.reports = nil
		}, "Stop: wiped", "nodes [2 3]"},
		{"it has stopped before, and they have no quorum", func(s *situation) {
			s.Wiped = true
			s.YieldedTo = s.reports
			s.each(func(r *clusterid.Report) { r.Quorum = false })
		}, "Stop: wiped", ""},

		{"a minority calls", func(s *situation) { s.reports = s.reports[:1] }, "Serve", "another cluster"},
		{"they have no quorum", func(s *situation) { s.reports[0].Quorum = false }, "Serve", "another cluster"},
		{"one of them is gone", func(s *situation) { s.reports[0].Stale = true }, "Serve", "another cluster"},
		{"one has seen the member since", func(s *situation) { s.reports[0].LastSeen = later }, "Serve", "another cluster"},
		{"one has seen it at the same time", func(s *situation) { s.reports[0].LastSeen = now }, "Serve", "another cluster"},
		{"one does not know when", func(s *situation) { s.reports[0].LastSeen = time.Time{} }, "Serve", "another cluster"},
		{"a learner has seen the member since", func(s *situation) {
			learner := s.reports[0]
			learner.ID = 4
			learner.LastSeen = later
			s.add(learner)
		}, "Serve", "another cluster"},
		{"the member runs elsewhere", func(s *situation) {
			s.add(clusterid.Report{ID: 1, Address: "elsewhere", Cluster: s.reports[0].Cluster})
		}, "Serve", "another cluster"},
		{"they have removed the member", func(s *situation) {
			s.each(func(r *clusterid.Report) { r.Voters = ids(2, 3) })
		}, "Serve", "another cluster"},
		{"they dial its address for the member's replacement", func(s *situation) {
			s.each(func(r *clusterid.Report) {
				r.Voters = ids(2, 3, 4)
				r.Predecessor = 4
			})
		}, "Stop: wiped", ""},
		{"they dial its address for a member, and never knew its ID there", func(s *situation) {
			s.each(func(r *clusterid.Report) {
				r.Predecessor = 4
				r.Expects = false
			})
		}, "Serve", ""},
		{"they look for it elsewhere", func(s *situation) { s.reports[0].Expects = false }, "Serve", "another cluster"},

		{"its own age is unknown", func(s *situation) { s.Created = time.Time{} }, "Serve", "another cluster"},
		{"it was restored", func(s *situation) { s.Self.Cluster = restored("a", 1) }, "Serve", "another cluster"},
		{"it was recovered", func(s *situation) { s.Self.Cluster = recovered("a", 1) }, "Serve", "another cluster"},
		{"it has had another member", func(s *situation) { s.Self.Cluster.Directories[7] = "a7" }, "Serve", "another cluster"},
	})
}

func TestAWipedFounderWithAName(t *testing.T) {
	base := func() situation {
		s := named(clusterid.Running, 9, cluster("a", 9))
		s.Self.Withdrawn = true
		s.add(card(2, cluster("b", 1, 2, 3)), card(3, cluster("b", 1, 2, 3)))
		s.each(func(r *clusterid.Report) {
			r.Listed = false
			r.Predecessor = 1
			r.LastSeen = earlier
		})
		return s
	}
	checkRules(t, base, []rule{
		{"its former cluster calls", unchanged, "Stop: wiped", ""},
		{"they have removed its predecessor", func(s *situation) {
			s.each(func(r *clusterid.Report) { r.Voters = ids(2, 3) })
		}, "Stop: wiped", ""},
		{"they have other seeds", func(s *situation) {
			s.each(func(r *clusterid.Report) { r.Seeds = []string{"staging"} })
		}, "Serve", ""},
		{"they knew no node with its name", func(s *situation) { s.reports[0].Predecessor = 0 }, "Serve", ""},
	})
}

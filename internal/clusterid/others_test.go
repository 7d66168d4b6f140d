package clusterid_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/clusterid"
)

// withOrigin returns a cluster that began with data, and has an ID.
func withOrigin(origin string, c clusterid.Cluster) clusterid.Cluster {
	c.Origin = origin
	return agreed(c)
}

func TestAClusterThatWasRestoredElsewhere(t *testing.T) {
	lost := created("a", 4, 5, 6)
	successor := withOrigin(restoredOrigin(lost.ID), cluster("b", 1, 2, 3))
	// The seeds lead to a majority of the successor.
	base := func() situation {
		s := named(clusterid.Running, 4, lost)
		s.add(card(1, successor), card(2, successor))
		return s
	}
	origin := func(origin string) func(*situation) {
		return func(s *situation) { s.each(func(r *clusterid.Report) { r.Cluster.Origin = origin }) }
	}
	checkRules(t, base, []rule{
		{"its successor runs", unchanged, "Stop: superseded", "nodes [1 2]"},
		{"it has stopped before, and the successor is silent", func(s *situation) {
			s.Displaced = true
			s.reports = nil
		}, "Stop: displaced", ""},
		{"a minority of the successor responds", func(s *situation) { s.reports = s.reports[:1] }, "Serve", ""},
		{"a node of the successor has no quorum", func(s *situation) { s.reports[0].Quorum = false }, "Serve", ""},
		{"a node of the successor merely calls", func(s *situation) { s.reports[0].Listed = false }, "Serve", ""},
		{"the two nodes come from separate restores", func(s *situation) {
			s.reports[1].Cluster = withOrigin(successor.Origin, cluster("c", 1, 2, 3))
		}, "Serve", ""},
		{"the successor has fewer voters than founders", func(s *situation) {
			s.each(func(r *clusterid.Report) { r.Founders = []string{"name1", "name2", "name3", "name4"} })
		}, "Serve", ""},
		{"the successor has one voter", func(s *situation) {
			s.reports = s.reports[:1]
			s.reports[0].Voters = ids(1)
			s.reports[0].Founders = nil
		}, "Serve", ""},
		{"the backup is of another cluster", origin(restoredOrigin(created("c", 4, 5, 6).ID)), "Serve", ""},
		{"the backup is older than IDs", origin(restoredOrigin("")), "Serve", ""},
		{"this node has no ID", func(s *situation) { s.Self.Cluster.ID = "" }, "Serve", ""},
		{"the other cluster is from an init", func(s *situation) {
			s.each(func(r *clusterid.Report) { r.Cluster = created("b", 1, 2, 3) })
		}, "Serve", ""},
		{"this node is of the successor", func(s *situation) {
			*s = named(clusterid.Running, 1, successor)
			s.add(card(4, lost), card(5, lost), card(6, lost))
		}, "Serve", ""},
	})

	t.Run("it stores for whom it has stopped", func(t *testing.T) {
		s := base()
		require.Equal(t, s.reports, s.decide().DisplacedBy)
	})
}

func TestAClusterWhoseMemberWasRecovered(t *testing.T) {
	lost := created("a", 1, 2, 3)
	// A recovery keeps the data directory.
	successor := withOrigin(recoveredOrigin(lost.ID), cluster("a", 3))
	base := func() situation {
		s := runningHost()
		s.Self.Cluster = lost
		s.add(peer(3, successor))
		return s
	}
	withoutID := func(s *situation) {
		s.Self.Cluster.ID = ""
		s.reports[0].Cluster.Origin = recoveredOrigin("")
	}
	checkRules(t, base, []rule{
		{"its successor runs alone", unchanged, "Stop: superseded", ""},
		{"it has never met that member", func(s *situation) { s.Self.Cluster = knowing(lost, 1, 2) }, "Stop: superseded", ""},
		{"it has no ID", withoutID, "Stop: superseded", ""},
		{"it has no ID, and has never met that member", func(s *situation) {
			withoutID(s)
			s.Self.Cluster = knowing(s.Self.Cluster, 1, 2)
		}, "Serve", "another cluster"},
		{"it has no ID, and a recovered stranger has the member's address", func(s *situation) {
			withoutID(s)
			s.reports[0].Cluster.Directories = texts{3: "b3"}
		}, "Serve", "another cluster"},
		{"it was recovered as often", func(s *situation) {
			withoutID(s)
			s.Self.Cluster.Origin = recoveredOrigin("another")
		}, "Serve", "another cluster"},
		{"the member was detached", func(s *situation) { s.reports[0].Cluster.Origin = detachedOrigin }, "Serve", "another cluster"},
		{"this node is the successor", func(s *situation) {
			s.Self = peer(3, successor)
			s.Members = ids(3)
			s.reports = []clusterid.Report{peer(1, lost), peer(2, lost)}
		}, "Serve", "another cluster"},
	})
}

func TestAWipedMemberThatHasCreatedACluster(t *testing.T) {
	// Node 1 has created a cluster by itself. Nodes 2 and 3 call it, and know another node 1.
	base := func() situation {
		s := runningHost()
		s.Dynamic = true
		s.SelfCreates = true
		s.Self.Cluster = created("a", 1)
		s.Members = ids(1)
		s.add(peer(2, created("b", 1, 2, 3)), peer(3, created("b", 1, 2, 3)))
		s.each(func(r *clusterid.Report) {
			r.Sought = false
			r.Listed = false
		})
		return s
	}
	checkRules(t, base, []rule{
		{"its former cluster calls", unchanged, "Stop: wiped", "nodes [2 3]"},
		{"it needs an init", func(s *situation) { s.SelfCreates = false }, "Serve", "another cluster"},
		{"a minority calls", func(s *situation) { s.reports = s.reports[:1] }, "Serve", "another cluster"},
		{"one of them has no quorum", func(s *situation) { s.reports[0].Quorum = false }, "Serve", "another cluster"},
		{"one of them looks for it elsewhere", func(s *situation) { s.reports[0].Expects = false }, "Serve", "another cluster"},
		{"they have never met a node with its ID", func(s *situation) {
			s.each(func(r *clusterid.Report) { r.Cluster = knowing(r.Cluster, 2, 3) })
		}, "Serve", "another cluster"},
		{"they have removed the member", func(s *situation) {
			s.each(func(r *clusterid.Report) { r.Voters = ids(2, 3) })
		}, "Serve", "another cluster"},
		{"they dial its address for the member's replacement", func(s *situation) {
			s.each(func(r *clusterid.Report) {
				r.Voters = ids(2, 3, 4)
				r.Expects = false
				r.VoterHere = true
			})
		}, "Stop: wiped", ""},
		{"it was restored", func(s *situation) { s.Self.Cluster = restored("a", 1) }, "Serve", "another cluster"},
		{"it has other initial members", func(s *situation) { s.Self.Cluster = knowing(created("a", 1, 7), 1) }, "Serve", "another cluster"},
		{"it has had another member", func(s *situation) { s.Self.Cluster.Directories[7] = "a7" }, "Serve", "another cluster"},
	})

	t.Run("it stores for whom it has stopped", func(t *testing.T) {
		s := base()
		require.Equal(t, s.reports, s.decide().DisplacedBy)
	})
}

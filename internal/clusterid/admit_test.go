package clusterid_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/machine"
)

// runningHost returns node 1 of three, without names and without reports.
func runningHost() situation {
	self := peer(1, cluster("a", 1, 2, 3))
	return situation{Facts: clusterid.Facts{Stage: clusterid.Running, Self: self, Members: ids(1, 2, 3)}}
}

// knowing returns a cluster of which only some directories are known.
func knowing(c clusterid.Cluster, known ...machine.NodeID) clusterid.Cluster {
	all := c.Directories
	c.Directories = map[machine.NodeID]string{}
	for _, id := range known {
		c.Directories[id] = all[id]
	}
	return c
}

func TestAClone(t *testing.T) {
	base := func() situation {
		s := runningHost()
		s.Stage = clusterid.Opening
		s.add(clusterid.Report{ID: 1, Address: "elsewhere", Cluster: s.Self.Cluster})
		return s
	}
	checkRules(t, base, []rule{
		{"its original runs", unchanged, "Stop: clone", "elsewhere"},
		{"its original has run", func(s *situation) {
			s.reports = nil
			s.CopyOf = "elsewhere"
		}, "Stop: clone", "elsewhere"},
		{"a running node may have reached itself", func(s *situation) { s.Stage = clusterid.Running }, "Serve", ""},
		{"a stranger has its ID", func(s *situation) { s.reports[0].Cluster = cluster("b", 1, 2, 3) }, "Serve", ""},
	})
}

func TestWhichHostsAreAllies(t *testing.T) {
	old := cluster("a", 1, 2, 3)
	longer := cluster("a", 1, 2, 3, 4)
	for _, c := range []struct {
		name        string
		own, theirs clusterid.Cluster
		facts       clusterid.Facts
		want        bool
	}{
		{name: "one init", own: created("a", 1, 2, 3), theirs: created("a", 1, 2, 3), want: true},
		{name: "two inits, and nodes that have not met", own: knowing(created("a", 1, 2, 3), 1), theirs: knowing(created("b", 1, 2, 3), 2)},
		{name: "only this node is from an init", own: created("a", 1, 2, 3), theirs: old},
		{name: "only the other is from an init", own: old, theirs: created("a", 1, 2, 3)},
		{name: "only one has agreed on an ID", own: agreed(old), theirs: old, want: true},
		{name: "two IDs for data, and nodes that have not met", own: knowing(agreed(old), 1), theirs: knowing(agreed(cluster("b", 1, 2, 3)), 2)},
		{name: "an old copy has agreed with itself", own: agreed(knowing(old, 1)), theirs: agreed(old), want: true},
		{name: "another origin", own: old, theirs: restored("a", 1, 2, 3)},
		{name: "the other knew another directory", own: knowing(old, 1), theirs: cluster("b", 1, 2, 3)},
		{name: "this node knew another directory", own: old, theirs: knowing(cluster("b", 1, 2, 3), 2)},
		{name: "longer Peers", own: old, theirs: longer, want: true},
		{name: "longer Peers of Dynamic hosts", own: old, theirs: longer, facts: clusterid.Facts{Dynamic: true}},
		{name: "Peers without this node", own: old, theirs: cluster("a", 2, 3)},
		{name: "Peers without this node, which may change", own: old, theirs: cluster("a", 2, 3), facts: clusterid.Facts{MembersChange: true}, want: true},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.facts.Self = peer(1, c.own)
			require.Equal(t, c.want, c.facts.IsAlly(peer(2, c.theirs)))
		})
	}
}

func TestAHostReportsAnotherCluster(t *testing.T) {
	base := func() situation {
		s := runningHost()
		s.Self.Cluster = created("a", 1, 2, 3)
		s.add(peer(2, knowing(created("b", 1, 2, 3), 2, 3)))
		return s
	}
	checkRules(t, base, []rule{
		{"it has another ID", unchanged, "Serve", "the cluster ID is init-"},
		{"it has no ID", func(s *situation) { s.reports[0].Cluster.ID = "" }, "Serve", "but none at node 2"},
		{"it has another origin", func(s *situation) { s.reports[0].Cluster = restored("b", 2) }, "Serve", "the origin"},
		{"it has no ID, and other initial members", func(s *situation) {
			s.Self.Cluster.ID = ""
			s.reports[0].Cluster = cluster("a", 2, 3)
		}, "Serve", "node 2 has [2 3]"},
		{"it has no ID, and a new directory", func(s *situation) {
			s.Self.Cluster.ID = ""
			s.reports[0].Cluster.ID = ""
		}, "Serve", "node 2 has a different data directory"},
		{"it has a quorum at the addresses of most members", func(s *situation) { s.add(peer(3, s.reports[0].Cluster)) }, "Serve", "nodes [2 3]"},
	})

	t.Run("it only has a former member's address", func(t *testing.T) {
		s := base()
		s.Members = ids(1, 3)
		s.reports[0].Expects = false
		require.Equal(t, clusterid.Decision{Action: clusterid.Serve}, s.decide())
	})
}

func TestAHostThatItsMembersReject(t *testing.T) {
	base := func() situation {
		s := runningHost()
		s.add(peer(2, restored("b", 1, 2, 3)), peer(3, restored("b", 1, 2, 3)))
		s.each(func(r *clusterid.Report) { r.Quorum = false })
		return s
	}
	checkRules(t, base, []rule{
		{"a majority was restored", unchanged, "Stop: rejected", ""},
		{"a majority knew another directory", func(s *situation) {
			s.each(func(r *clusterid.Report) { r.Cluster.Origin = "" })
		}, "Stop: rejected", ""},
		{"a minority rejects it", func(s *situation) { s.reports = s.reports[:1] }, "Serve", "another cluster"},
		{"one of them has rejected it before", func(s *situation) {
			s.RejectedBy = s.reports[1:]
			s.reports = s.reports[:1]
		}, "Stop: rejected", ""},
		{"all that have rejected it are silent", func(s *situation) {
			s.RejectedBy = s.reports
			s.reports = nil
		}, "Serve", ""},
		{"they merely call", func(s *situation) { s.each(func(r *clusterid.Report) { r.Sought = false }) }, "Serve", ""},
		{"they have the addresses of former members", func(s *situation) {
			s.Presumed = true
			s.each(func(r *clusterid.Report) { r.Expects = false })
		}, "Serve", ""},
	})
}

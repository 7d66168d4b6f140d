package clusterid_test

import (
	"testing"
	"time"

	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/machine"
)

// runningHost returns node 1 of three, without names and without reports.
func runningHost() situation {
	self := peer(1, cluster("a", 1, 2, 3))
	self.Founded = now
	return situation{Facts: clusterid.Facts{Stage: clusterid.Running, Self: self, Created: now, Members: ids(1, 2, 3)}}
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

func TestAHostWithNothingToServe(t *testing.T) {
	data := cluster("b", 1, 2, 3)
	caller := func(id machine.NodeID) clusterid.Report {
		return clusterid.Report{ID: id, Address: "elsewhere", Cluster: cluster("b", 1, 2, 3, 4), Expects: true}
	}
	empty := func(s *situation) {
		s.Stage = clusterid.Opening
		s.Empty = true
		s.Self.Cluster.Directories = nil
	}
	wiped := peer(2, knowing(data, 2))
	wiped.Quorum = false
	yielded := func(s *situation) { s.YieldedTo = []clusterid.Report{{ID: 2, Address: "host2"}} }
	base := func() situation {
		s := runningHost()
		s.Self.Cluster = knowing(s.Self.Cluster, 1)
		return s
	}
	checkRules(t, base, []rule{
		{"it is empty, and alone", empty, "Serve", ""},
		{"it is empty, and its ID was used", func(s *situation) {
			empty(s)
			s.add(peer(2, data))
		}, "Stop: used ID", ""},
		{"it is empty, and a cluster runs without it", func(s *situation) {
			empty(s)
			s.add(peer(2, cluster("b", 2)))
		}, "Stop: gives way", "tenet node add"},
		{"it is empty, and was left out of a restore", func(s *situation) {
			empty(s)
			s.add(peer(2, knowing(restored("b", 1, 2, 3), 2)))
		}, "Stop: gives way", "restore the same backup"},
		{"it has started, and was left out of a restore", func(s *situation) {
			s.Dynamic = true
			s.add(peer(2, knowing(restored("b", 1, 2, 3), 2)))
		}, "Stop: gives way", "restore the same backup"},
		{"it is empty, and late", func(s *situation) {
			empty(s)
			s.add(peer(2, knowing(data, 2, 3)))
		}, "Serve", ""},
		{"a member knew another directory", func(s *situation) { s.add(peer(2, data)) }, "Stop: gives way", ""},
		{"a caller has a member's ID", func(s *situation) { s.add(caller(2)) }, "Serve", "another cluster"},
		{"a caller has joined the cluster", func(s *situation) { s.add(caller(4)) }, "Stop: gives way", ""},
		{"a former member is among its Peers", func(s *situation) {
			s.add(peer(4, cluster("b", 4)))
			s.reports[0].Quorum = false
		}, "Serve", ""},
		{"the caller's node runs elsewhere", func(s *situation) {
			meant := caller(1)
			meant.Expects = false
			s.add(caller(4), meant)
		}, "Serve", "another cluster"},
		{"a lone founder still listens", func(s *situation) {
			s.Self.Cluster = cluster("a", 1)
			s.Members = ids(1)
			s.Founding = true
			s.add(caller(2))
		}, "Stop: gives way", ""},
		{"a lone founder has started", func(s *situation) {
			s.Self.Cluster = cluster("a", 1)
			s.Members = ids(1)
			s.add(caller(2))
		}, "Serve", "another cluster"},

		{"the node that has stopped it is silent", yielded, "Stop: still yields", ""},
		{"all that had the data are empty", func(s *situation) {
			yielded(s)
			s.add(wiped)
		}, "Serve", ""},
		{"one that had the data is empty, and another is silent", func(s *situation) {
			yielded(s)
			s.YieldedTo = append(s.YieldedTo, clusterid.Report{ID: 3, Address: "host3"})
			s.add(wiped)
		}, "Stop: still yields", "nodes [3]"},
		{"the node that has stopped it is no member", func(s *situation) {
			yielded(s)
			s.add(clusterid.Report{ID: 7, Address: "host2", Cluster: cluster("b", 7)})
		}, "Stop: gives way", ""},
		{"its own cluster is giving way too", func(s *situation) {
			yielded(s)
			s.add(peer(3, cluster("a", 1, 2, 3)))
			s.reports[0].Withdrawn = true
		}, "Stop: still yields", ""},
		{"its own cluster runs", func(s *situation) {
			yielded(s)
			s.add(peer(3, cluster("a", 1, 2, 3)))
		}, "Serve", ""},
	})
}

func TestAHostThatHasTakenOverAnID(t *testing.T) {
	// Nodes 1 and 2 have lost their disks, and have met. Node 3 returns.
	base := func() situation {
		s := runningHost()
		s.Self.Cluster = knowing(s.Self.Cluster, 1, 2)
		s.add(peer(3, cluster("b", 1, 2, 3)))
		s.reports[0].Quorum = false
		return s
	}
	ally := peer(2, knowing(cluster("a", 1, 2, 3), 1, 2))
	checkRules(t, base, []rule{
		{"it has lost its votes", unchanged, "Stop: gives way", ""},
		{"the member has left its report", func(s *situation) { s.reports[0].Stale = true }, "Stop: gives way", ""},
		{"the member looks for it elsewhere", func(s *situation) { s.reports[0].Expects = false }, "Serve", "another cluster"},
		{"its directory is older than that cluster", func(s *situation) { s.reports[0].Founded = later }, "Serve", ""},
		{"the age of its directory is unknown", func(s *situation) { s.Created = time.Time{} }, "Serve", ""},
		{"it knew the member with another directory", func(s *situation) { s.Self.Cluster = cluster("a", 1, 2, 3) }, "Serve", ""},
		{"an ally knew the member with another directory", func(s *situation) { s.add(peer(2, cluster("a", 1, 2, 3))) }, "Serve", ""},
		{"its group has no votes", func(s *situation) {
			s.MembersChange = true
			s.add(ally)
		}, "Serve", ""},
		{"its group has no votes, and the other has a quorum", func(s *situation) {
			s.MembersChange = true
			s.reports[0].Quorum = true
			s.add(ally)
		}, "Stop: gives way", ""},
	})
}

func TestAHostThatWasAddedToPeers(t *testing.T) {
	// Node 3 has run alone, and nodes 1 and 2 have founded a cluster of three.
	base := func() situation {
		s := runningHost()
		s.Self.Cluster = knowing(s.Self.Cluster, 1, 2)
		s.add(peer(3, cluster("b", 3)))
		return s
	}
	checkRules(t, base, []rule{
		{"the first node responds", unchanged, "Withdraw", ""},
		{"the first node has left its report", func(s *situation) { s.reports[0].Stale = true }, "Stop: gives way", ""},
		{"the first node has no age", func(s *situation) { s.reports[0].Founded = time.Time{} }, "Stop: gives way", ""},
		{"the first node is younger", func(s *situation) { s.reports[0].Founded = later }, "Serve", "another cluster"},
		{"the first node lists no peers", func(s *situation) { s.reports[0].Expects = false }, "Serve", "another cluster"},
		{"a member was recovered, and lists no peers", func(s *situation) {
			s.Self.Cluster = cluster("a", 1, 2, 3)
			s.reports[0] = peer(3, recovered("a", 3))
			s.reports[0].Expects = false
		}, "Withdraw", ""},
		{"its group lets the members change", func(s *situation) { s.MembersChange = true }, "Serve", ""},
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
		{"one of them is gone", func(s *situation) { s.reports[1].Stale = true }, "Serve", ""},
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

func TestTwoClustersWithTheSameSeeds(t *testing.T) {
	// The node has withdrawn, and finds a majority of an older cluster.
	base := func() situation {
		s := named(clusterid.Running, 4, cluster("a", 4, 5, 6))
		s.Self.Withdrawn = true
		s.Seeds = 6
		s.add(card(1, cluster("b", 1, 2, 3)), card(2, cluster("b", 1, 2, 3)))
		return s
	}
	seeds := func(s *situation, all ...string) { s.each(func(r *clusterid.Report) { r.Seeds = all }) }
	younger := func(s *situation, origin string) {
		s.each(func(r *clusterid.Report) {
			r.Founded = later
			r.Cluster.Origin = origin
		})
	}
	checkRules(t, base, []rule{
		{"the other is older", unchanged, "Stop: gives way", "older"},
		{"it has not withdrawn yet", func(s *situation) { s.Self.Withdrawn = false }, "Withdraw", ""},
		{"it does not listen yet", func(s *situation) {
			s.Self.Withdrawn = false
			s.Stage = clusterid.Opening
		}, "Stop: gives way", ""},
		{"both have withdrawn, and the other has the lower key", func(s *situation) { s.reports[0].Withdrawn = true }, "Withdraw", ""},
		{"both have withdrawn, and it has the lower key", func(s *situation) {
			s.reports[0].Withdrawn = true
			s.each(func(r *clusterid.Report) { r.Cluster.Origin = origins[1] })
		}, "Serve", ""},
		{"a minority of the other responds", func(s *situation) { s.reports = s.reports[:1] }, "Serve", ""},
		{"the other has no quorum", func(s *situation) { s.reports[0].Quorum = false }, "Serve", ""},
		{"a node of the other merely calls", func(s *situation) { s.reports[0].Listed = false }, "Serve", ""},
		{"the other has other seeds", func(s *situation) { seeds(s, "staging") }, "Serve", ""},
		{"the other shares a seed", func(s *situation) { seeds(s, "kv", "more") }, "Serve", ""},
		{"the other shares a seed, and has most addresses", func(s *situation) {
			seeds(s, "kv", "more")
			s.Seeds = 3
		}, "Stop: gives way", ""},
		{"the other is younger", func(s *situation) { younger(s, "") }, "Serve", ""},
		{"the other has no age", func(s *situation) { s.each(func(r *clusterid.Report) { r.Founded = time.Time{} }) }, "Serve", ""},
		{"the other was recovered", func(s *situation) { younger(s, origins[2]) }, "Stop: gives way", "recovered"},
		{"it was recovered", func(s *situation) { s.Self.Cluster.Origin = origins[2] }, "Serve", ""},
		{"the other was restored, and has fewer voters than founders", func(s *situation) {
			younger(s, origins[1])
			s.each(func(r *clusterid.Report) { r.Founders = []string{"name1", "name2", "name3", "name4"} })
		}, "Serve", ""},
		{"the other was restored in its place", func(s *situation) { younger(s, origins[1]) }, "Stop: gives way", "restored"},
		{"it was restored in the place of the other", func(s *situation) { s.Self.Cluster.Origin = origins[1] }, "Serve", ""},
		{"it was restored, and waits for its peers", func(s *situation) {
			s.Self.Cluster = knowing(restored("a", 4, 5, 6), 4)
			s.each(func(r *clusterid.Report) { r.Cluster.Origin = origins[1] })
		}, "Serve", ""},
		{"it was restored, and has met its peers", func(s *situation) {
			s.Self.Cluster = restored("a", 4, 5, 6)
			s.each(func(r *clusterid.Report) { r.Cluster.Origin = origins[1] })
		}, "Stop: gives way", ""},
	})
}

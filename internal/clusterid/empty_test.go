package clusterid_test

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/machine"
)

var errSettings = errors.New("the settings differ")

// emptyPeer returns the report of one of three hosts that wait for their cluster.
func emptyPeer(id machine.NodeID) clusterid.Report {
	r := peer(id, knowing(cluster("a", 1, 2, 3), id))
	r.Empty = true
	r.Quorum = false
	return r
}

// waitingHost returns node 1, whose two peers are empty. An init has accepted its proposal.
func waitingHost() situation {
	s := situation{Facts: clusterid.Facts{Stage: clusterid.Waiting, Self: emptyPeer(1), Accepted: created("a", 1, 2, 3).ID}}
	s.add(emptyPeer(2), emptyPeer(3))
	return s
}

func TestAnInitTakesTwoSurveys(t *testing.T) {
	var none clusterid.Cluster
	founders := named(clusterid.Entering, 1, none)
	founders.add(card(2, none))
	tickets := texts{1: "ticket1", 2: "ticket2"}
	for _, c := range []struct {
		name string
		situation
		want clusterid.Cluster
	}{
		{"without names", waitingHost(), created("a", 1, 2, 3)},
		{"with names", founders, clusterid.Cluster{ID: clusterid.ForInit(tickets), Nodes: ids(1, 2)}},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.Accepted = ""
			first := c.decide()
			require.Equal(t, summary{outcome: "Wait", proposal: c.want.ID}, summarize(first))

			c.Accepted = first.Proposal
			require.Equal(t, summary{outcome: "Found", met: c.want}, summarize(c.decide()))
		})
	}
}

func TestEachMemberProposesTheSameID(t *testing.T) {
	s := situation{Facts: clusterid.Facts{Stage: clusterid.Waiting, Self: emptyPeer(3)}}
	s.add(emptyPeer(1), emptyPeer(2))
	require.Equal(t, waitingHost().Accepted, s.decide().Proposal)
}

func TestAHostAmongEmptyPeers(t *testing.T) {
	selfCreates := func(s *situation) {
		s.Accepted = ""
		s.SelfCreates = true
	}
	checkRules(t, waitingHost, []rule{
		{"all are empty", unchanged, "Found", ""},
		{"no init has run", func(s *situation) { s.Accepted = "" }, "Wait", "all initial members run"},
		{"it needs no init", selfCreates, "Found", ""},
		{"it has got another disk", func(s *situation) { s.Self.Cluster.Directories[1] = "b1" }, "Wait", "all initial members run"},
		{"a member has got another disk", func(s *situation) { s.reports[0].Cluster.Directories[2] = "b2" }, "Wait", "all initial members run"},
		{"a member is silent", func(s *situation) { s.reports = s.reports[:1] }, "Wait", "node 3 does not respond"},
		{"a member is silent, and it needs no init", func(s *situation) {
			selfCreates(s)
			s.reports = s.reports[:1]
		}, "Wait", "node 3 does not respond"},
		{"a node with a member's ID merely calls", func(s *situation) { s.reports[1].Sought = false }, "Wait", "node 3 does not respond"},
		{"another node has a member's address", func(s *situation) { s.reports[1].ID = 4 }, "Wait", "node 3 does not respond"},
		{"a member has other Peers", func(s *situation) { s.reports[1].Cluster.Nodes = ids(1, 3) }, "Wait", "the same Peers"},
		{"a member has other settings", func(s *situation) { s.reports[1].OtherSettings = errSettings }, "Wait", errSettings.Error()},
		{"a node cannot be asked", func(s *situation) { s.Incompatible = errRelease }, "Wait", errRelease.Error()},
		{"it is the only member, and no init has run", func(s *situation) {
			s.Self.Cluster.Nodes = ids(1)
			s.Accepted = ""
			s.reports = nil
		}, "Wait", "all initial members run"},
	})
}

func TestAnEmptyHostMeetsData(t *testing.T) {
	// An init at node 2 has recorded this node's directory.
	base := func() situation {
		s := waitingHost()
		s.reports[0] = peer(2, created("a", 1, 2, 3))
		return s
	}
	unrecorded := func(s *situation) { s.reports[0].Cluster = knowing(created("b", 1, 2, 3), 2, 3) }
	lostDisk := func(s *situation) { s.Self.Cluster.Directories[1] = "b1" }
	checkRules(t, base, []rule{
		{"it was recorded", unchanged, "Join", ""},
		{"it was recorded, and has seen no init", func(s *situation) { s.Accepted = "" }, "Join", ""},
		{"it was recorded, and a stranger knows its node ID", func(s *situation) { s.reports[1] = peer(3, created("b", 1, 2, 3)) }, "Join", ""},
		{"it has other Peers", func(s *situation) { s.Self.Cluster.Nodes = ids(1, 2) }, "Wait", "the same Peers"},
		{"it has other settings", func(s *situation) { s.reports[0].OtherSettings = errSettings }, "Wait", errSettings.Error()},
		{"it has lost its disk", lostDisk, "Wait", clusterid.ErrUsedID.Error()},
		{"it has lost its disk, and needs no init", func(s *situation) {
			lostDisk(s)
			s.SelfCreates = true
		}, "Wait", clusterid.ErrUsedID.Error()},
		{"it was not recorded", unrecorded, "Wait", "not created together"},

		{"the members change, and the cluster lists it", func(s *situation) {
			unrecorded(s)
			s.MembersChange = true
			s.Self.Cluster.Nodes = ids(1, 2, 3, 4)
		}, "Join", ""},
		{"the members change, and the cluster does not list it", func(s *situation) {
			s.MembersChange = true
			s.reports[0].Cluster = created("b", 2, 3)
		}, "Wait", "not created together"},
		{"the members change, and it has lost its disk", func(s *situation) {
			lostDisk(s)
			s.MembersChange = true
		}, "Wait", clusterid.ErrUsedID.Error()},
		{"the members change, and it has other settings", func(s *situation) {
			unrecorded(s)
			s.MembersChange = true
			s.reports[0].OtherSettings = errSettings
		}, "Wait", errSettings.Error()},
	})

	t.Run("it takes the cluster that has recorded it", func(t *testing.T) {
		s := waitingHost()
		s.reports = []clusterid.Report{peer(2, created("b", 1, 2, 3)), peer(3, created("a", 1, 2, 3))}
		require.Equal(t, created("a", 1, 2, 3), s.decide().Met)
	})
}

// An init ends at ErrNoInit, and waits at any other obstacle.
func TestWhichObstaclesEndAnInit(t *testing.T) {
	var none clusterid.Cluster
	founder := func(change func(*clusterid.Report)) func(*situation) {
		return func(s *situation) {
			*s = named(clusterid.Entering, 1, none)
			s.add(card(2, none))
			change(&s.reports[0])
		}
	}
	for _, c := range []struct {
		name string
		when func(*situation)
		ends bool
	}{
		{"a member is silent", func(s *situation) { s.reports = nil }, false},
		{"a node cannot be asked", func(s *situation) { s.Incompatible = errRelease }, false},
		{"a member has other Peers", func(s *situation) { s.reports[0].Cluster.Nodes = ids(1, 2) }, true},
		{"a member has other settings", func(s *situation) { s.reports[0].OtherSettings = errSettings }, true},
		{"a member has data", func(s *situation) { s.reports[0] = peer(2, created("b", 2)) }, true},
		{"a member knew another directory", func(s *situation) { s.reports[0] = peer(2, created("b", 1, 2, 3)) }, true},
		{"a founder is silent", founder(func(r *clusterid.Report) { r.Name = "name3" }), false},
		{"a founder is starting", founder(func(r *clusterid.Report) { r.Met = created("a", 1, 2) }), false},
		{"a founder has met data", founder(func(r *clusterid.Report) { r.Met = created("b", 7) }), true},
		{"a founder has other founders", founder(func(r *clusterid.Report) { r.Founders = nil }), true},
		{"a founder runs release 7", founder(func(r *clusterid.Report) { r.Ticket = "" }), true},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := waitingHost()
			c.when(&s)
			d := s.decide()
			assert.Equal(t, summary{outcome: "Wait"}, summarize(d))
			assert.Equal(t, c.ends, errors.Is(d.Reason, clusterid.ErrNoInit), "reason: %v", d.Reason)
		})
	}
}

func TestAHostThatStartsAtOnce(t *testing.T) {
	base := func() situation {
		self := peer(1, clusterid.Cluster{Nodes: ids(1, 2, 3)})
		return situation{Facts: clusterid.Facts{Stage: clusterid.Opening, Self: self, Empty: true}}
	}
	meets := func(c clusterid.Cluster) func(*situation) { return func(s *situation) { s.add(peer(2, c)) } }
	fromInit := knowing(created("b", 1, 2, 3), 2, 3)
	checkRules(t, base, []rule{
		{"nobody responds", unchanged, "Found", ""},
		{"it is late", meets(knowing(cluster("b", 1, 2, 3), 2, 3)), "Found", ""},
		{"its ID was used", meets(cluster("b", 1, 2, 3)), "Stop: used ID", ""},
		{"a cluster runs without it", meets(cluster("b", 2)), "Stop: created apart", "with Join"},
		{"the nodes of that cluster have not met", meets(knowing(cluster("b", 2, 3), 2)), "Found", ""},
		{"it was left out of a restore", meets(knowing(restored("b", 1, 2, 3), 2)), "Stop: created apart", ""},
		{"a cluster is from an init", meets(fromInit), "Stop: created apart", ""},
		{"it has the ID of that init", func(s *situation) {
			s.Self.Cluster.ID = fromInit.ID
			s.add(peer(2, fromInit))
		}, "Found", ""},
		{"an empty host has other Peers", func(s *situation) {
			s.add(peer(2, cluster("b", 2)))
			s.reports[0].Empty = true
		}, "Found", ""},
		{"a node cannot be asked", func(s *situation) { s.Incompatible = errRelease },
			"Stop: node 1 has no data, and a node that may have it cannot be asked: " + errRelease.Error(), ""},
	})
}

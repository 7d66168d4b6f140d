package clusterid_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/machine"
)

// rule is a row of a table. It changes the table's situation, and names the decision.
type rule struct {
	name string
	when func(*situation)
	// want is the outcome in the words of the spec, and says a part of the reason.
	want, says string
}

// situation has the arguments of Decide.
type situation struct {
	clusterid.Facts
	reports []clusterid.Report
}

func (s *situation) add(reports ...clusterid.Report) { s.reports = append(s.reports, reports...) }

// each changes all reports.
func (s *situation) each(change func(*clusterid.Report)) {
	for i := range s.reports {
		change(&s.reports[i])
	}
}

func (s situation) decide() clusterid.Decision {
	slices.SortFunc(s.reports, compareReports)
	return clusterid.Decide(s.Facts, s.reports)
}

func checkRules(t *testing.T, base func() situation, rules []rule) {
	t.Helper()
	for _, r := range rules {
		t.Run(r.name, func(t *testing.T) {
			s := base()
			r.when(&s)
			d := s.decide()
			require.Equal(t, r.want, summarize(d).outcome, "reason: %v", d.Reason)
			if r.says != "" {
				require.ErrorContains(t, d.Reason, r.says)
			}
		})
	}
}

func unchanged(*situation) {}

var errRelease = errors.New("no common protocol version")

func ids(all ...machine.NodeID) []machine.NodeID { return all }

// cluster returns one without an ID, whose initial members have all met. The label makes
// its directories unique.
func cluster(label string, nodes ...machine.NodeID) clusterid.Cluster {
	c := clusterid.Cluster{Nodes: nodes, Directories: map[machine.NodeID]string{}}
	for _, id := range nodes {
		c.Directories[id] = fmt.Sprint(label, id)
	}
	return c
}

// created returns the cluster that an init makes of the same directories.
func created(label string, nodes ...machine.NodeID) clusterid.Cluster {
	c := cluster(label, nodes...)
	c.ID = clusterid.ForInit(c.Directories)
	return c
}

// agreed returns a cluster that began with data, after its members have agreed on an ID.
func agreed(c clusterid.Cluster) clusterid.Cluster {
	c.ID = clusterid.ForData(c.Origin, c.Directories)
	return c
}

func restored(label string, nodes ...machine.NodeID) clusterid.Cluster {
	c := cluster(label, nodes...)
	c.Origin = restoredOrigin("")
	return c
}

func recovered(label string, id machine.NodeID) clusterid.Cluster {
	c := cluster(label, id)
	c.Origin = recoveredOrigin("")
	return c
}

// peer returns the report of a host among the Peers, which lists this node too.
func peer(id machine.NodeID, c clusterid.Cluster) clusterid.Report {
	return clusterid.Report{
		ID: id, Address: fmt.Sprint("host", id), Cluster: c, Quorum: true, Voters: c.Nodes,
		Sought: true, Listed: true, Expects: true,
	}
}

// card returns the report of a named node behind the seeds. It has a quorum if it has data.
func card(id machine.NodeID, c clusterid.Cluster) clusterid.Report {
	return clusterid.Report{
		ID: id, Address: fmt.Sprint("host", id), Cluster: c, Quorum: c.Exists(), Voters: c.Nodes,
		Name: fmt.Sprint("name", id), Founders: []string{"name1", "name2"}, Seeds: []string{"kv"}, Listed: true,
		Ticket: fmt.Sprint("ticket", id),
	}
}

func named(stage clusterid.Stage, id machine.NodeID, c clusterid.Cluster) situation {
	return situation{Facts: clusterid.Facts{
		Stage: stage, Self: card(id, c), Dynamic: true, Seeds: 3, Members: c.Nodes,
	}}
}

func TestAnEmptyNamedNode(t *testing.T) {
	var none clusterid.Cluster
	data := cluster("a", 7, 8, 9)
	stranger := func(id machine.NodeID) clusterid.Report {
		r := card(id, cluster("b", 4, 5, 6))
		r.Seeds = []string{"staging"}
		return r
	}
	leftover := card(4, cluster("b", 4, 5, 6))
	leftover.Quorum = false
	proposal := clusterid.ForInit(map[machine.NodeID]string{1: "ticket1", 2: "ticket2"})
	// An init has accepted the proposal of the two founders.
	base := func() situation {
		s := named(clusterid.Entering, 1, none)
		s.Accepted = proposal
		s.add(card(2, none))
		return s
	}
	checkRules(t, base, []rule{
		{"all founders are empty", unchanged, "Found", ""},
		{"no init has run", func(s *situation) { s.Accepted = "" }, "Wait", "all initial members run"},
		{"it needs no init", func(s *situation) {
			s.Accepted = ""
			s.SelfCreates = true
		}, "Found", ""},
		{"a founder has got another disk", func(s *situation) { s.reports[0].Ticket = "other" }, "Wait", "all initial members run"},
		{"a founder runs release 7", func(s *situation) { s.reports[0].Ticket = "" }, "Wait", "upgrade it"},
		{"a node cannot be asked", func(s *situation) { s.Incompatible = errRelease }, "Wait", errRelease.Error()},
		{"a node that is no founder is empty too", func(s *situation) { s.add(card(3, none)) }, "Found", ""},
		{"a founder is silent", func(s *situation) { s.reports = nil }, "Wait", "needs all of"},
		{"a founder has other founders", func(s *situation) { s.reports[0].Founders = nil }, "Wait", "make them equal"},
		{"two founders have one name", func(s *situation) {
			s.add(card(3, none))
			s.reports[1].Name = "name2"
		}, "Wait", "both named"},
		{"an empty node has its name", func(s *situation) { s.reports[0].Name = "name1" }, "Wait", "both named"},
		{"it is no founder", func(s *situation) {
			s.Self = card(3, none)
			s.add(card(1, none))
		}, "Wait", "only one of them can create"},
		{"it has met data", func(s *situation) { s.Self.Met = data }, "Wait", "has met one"},
		{"another node has met data", func(s *situation) { s.reports[0].Met = data }, "Wait", "has met one"},
		{"a node is mute", func(s *situation) { s.Mute = []string{"host3"} }, "Wait", "all nodes need names"},
		{"another founder is starting", func(s *situation) { s.reports[0].Met = cluster("a", 1, 2) }, "Wait", "is starting"},
		{"a lone founder has no init", func(s *situation) {
			s.reports = nil
			s.Self.Founders = []string{"name1"}
			s.Accepted = ""
		}, "Wait", "all initial members run"},
		{"another founder was first", func(s *situation) {
			s.Accepted = ""
			s.reports[0].Cluster = cluster("a", 1, 2)
		}, "Found", ""},
		{"it resumes its founding", func(s *situation) {
			s.reports = nil
			s.Self.Met = cluster("a", 1, 2)
		}, "Found", ""},
		{"it has met data since it has answered", func(s *situation) {
			s.reports[0].Cluster = cluster("a", 1, 2)
			s.Self.Met = data
		}, "Wait", "while it was founding"},

		{"a member responds", func(s *situation) { s.add(card(7, data)) }, "Join", ""},
		{"a member has its name", func(s *situation) {
			s.add(card(7, data))
			s.reports[1].Name = "name1"
		}, "Wait", "both named"},
		{"a leftover runs beside a quorum", func(s *situation) { s.add(card(7, data), leftover) }, "Join", ""},
		{"a stranger runs beside a member", func(s *situation) { s.add(card(7, data), stranger(4)) }, "Join", ""},
		{"two clusters have a quorum", func(s *situation) {
			s.add(card(7, data), card(4, leftover.Cluster))
		}, "Wait", "different clusters"},
		{"one seed leads to other seeds", func(s *situation) { s.add(stranger(4)) }, "Wait", "has other seeds"},
		{"most seeds lead to other seeds", func(s *situation) { s.add(stranger(4), stranger(5)) }, "Join", ""},
		{"half of the seeds lead to other seeds", func(s *situation) {
			s.add(stranger(4))
			s.Seeds = 2
		}, "Wait", "has other seeds"},
		{"half of the seeds lead to other seeds, and it is no founder", func(s *situation) {
			s.add(stranger(4))
			s.Seeds = 2
			s.Self.Name = "name3"
		}, "Join", ""},
	})
}

func TestANamedNodeWithData(t *testing.T) {
	own := cluster("a", 1, 2, 3)
	member := card(2, own)
	rival := card(4, cluster("b", 4))
	base := func() situation { return named(clusterid.Entering, 1, own) }
	checkRules(t, base, []rule{
		{"nobody responds", unchanged, "Serve", ""},
		{"it was removed, and a leader responds", func(s *situation) {
			s.Removed = true
			s.add(member)
		}, "Erase", ""},
		{"it was removed, and has data outside the log", func(s *situation) {
			s.Removed = true
			s.Unconfirmed, s.Deliverable = []uint64{7}, true
			s.add(member)
		}, "HandOver", "hands over"},
		{"it was removed, and has data that nothing hands over", func(s *situation) {
			s.Removed = true
			s.Unconfirmed = []uint64{7}
			s.add(member)
		}, "SetAside", "groups [7]"},
		{"it was removed, and has data outside the log, and nobody responds", func(s *situation) {
			s.Removed = true
			s.Unconfirmed, s.Deliverable = []uint64{7}, true
		}, "Wait", "keeps its data"},
		{"it was removed, and the leader is behind", func(s *situation) {
			s.Removed = true
			s.Self.Committed.Index = 5
			s.add(member)
		}, "SetAside", "may lack"},
		{"it was removed, and only another cluster leads", func(s *situation) {
			s.Removed = true
			s.add(rival)
		}, "Wait", "keeps its data"},
		{"it is an old copy", func(s *situation) { s.Outdated = true }, "Wait", "old copy"},
		{"it is an old copy, and a leader responds", func(s *situation) {
			s.Outdated = true
			s.add(member)
		}, "SetAside", "old copy"},
		{"it has never served, and only another cluster leads", func(s *situation) {
			s.Self.Untried = true
			s.add(rival)
		}, "SetAside", "never served"},
		{"it has never served, and both clusters lead", func(s *situation) {
			s.Self.Untried = true
			s.add(member, rival)
		}, "Serve", ""},
		{"it has never served, and its own leader may be of another release", func(s *situation) {
			s.Self.Untried = true
			s.Incompatible = errRelease
			s.add(rival)
		}, "Serve", ""},
		{"it has never served, and a stranger leads", func(s *situation) {
			s.Self.Untried = true
			s.add(rival)
			s.reports[0].Seeds = []string{"staging"}
		}, "Serve", ""},
	})
}

func TestARestoredNamedNode(t *testing.T) {
	// The other founder has restored the same backup, and has not started either.
	base := func() situation {
		s := named(clusterid.Entering, 1, restored("a", 1))
		s.Self.Untried = true
		twin := card(1, restored("b", 1))
		twin.Name = "name2"
		twin.Untried = true
		twin.Quorum = false
		s.add(twin)
		return s
	}
	checkRules(t, base, []rule{
		{"it has the lower name", unchanged, "Serve", ""},
		{"it has the higher name", func(s *situation) {
			s.Self.Name = "name2"
			s.reports[0].Name = "name1"
		}, "Wait", "same backup"},
		{"it has the lower name, but is no founder", func(s *situation) { s.Self.Name = "name0" }, "Wait", "same backup"},
		{"a twin with a lower name is no founder", func(s *situation) {
			s.add(s.reports[0])
			s.reports[1].Name = "name0"
		}, "Serve", ""},
		{"the twin has started", func(s *situation) { s.reports[0].Untried = false }, "Wait", "same backup"},
		{"the twin leads", func(s *situation) { s.reports[0].Quorum = true }, "SetAside", ""},
		{"the other founder is empty", func(s *situation) { s.reports[0] = card(2, clusterid.Cluster{}) }, "Serve", ""},
		{"the other founder has other data", func(s *situation) { s.reports[0] = card(2, created("b", 2)) }, "Wait", "data of another cluster"},
		{"a node with other data is no founder", func(s *situation) { s.add(card(3, created("b", 3))) }, "Serve", ""},
		{"a stranger has a founder's name", func(s *situation) {
			s.add(card(2, created("b", 2)))
			s.reports[1].Seeds = []string{"staging"}
		}, "Serve", ""},
		{"a founder is silent", func(s *situation) { s.reports = nil }, "Wait", "does not respond"},
		{"a founder may be of another release", func(s *situation) {
			s.reports = nil
			s.Incompatible = errRelease
		}, "Wait", errRelease.Error()},
		{"a recovery has no twins", func(s *situation) {
			s.reports = nil
			s.Self.Cluster = recovered("a", 1)
		}, "Serve", ""},
	})
}

func TestANamedNodeChecksItsLog(t *testing.T) {
	own := cluster("a", 1)
	knows := func(index uint64, voters ...machine.NodeID) func(*situation) {
		return func(s *situation) { s.reports[0].Committed = clusterid.Membership{Index: index, Voters: voters} }
	}
	base := func() situation {
		s := named(clusterid.Replicating, 1, own)
		s.Log = &clusterid.Log{Last: 10, OnlyVoter: true, Membership: 5}
		s.add(card(2, own))
		return s
	}
	checkRules(t, base, []rule{
		{"it has the last membership", knows(5, 1), "Serve", ""},
		{"a membership lies beyond its log", knows(11, 2), "Stop: old copy", ""},
		{"a later membership has its vote", knows(7, 1, 2), "Stop: old copy", ""},
		{"a later membership is of a shorter history", knows(7, 2), "Serve", ""},
		{"it is not the only voter", func(s *situation) {
			knows(11, 2)(s)
			s.Log.OnlyVoter = false
		}, "Serve", ""},
		{"the membership is of another cluster", func(s *situation) {
			knows(11, 2)(s)
			s.reports[0].Cluster = cluster("b", 2)
		}, "Serve", ""},
		{"its log is not available", func(s *situation) {
			knows(11, 2)(s)
			s.Log = nil
		}, "Serve", ""},
		{"it lacks an acknowledged entry", func(s *situation) { s.reports[0].Lost = map[machine.NodeID]uint64{1: 11} }, "SetAside", "old copy"},
		{"it has all acknowledged entries", func(s *situation) { s.reports[0].Lost = map[machine.NodeID]uint64{1: 10} }, "Serve", ""},
		{"it was never admitted, and another cluster leads", func(s *situation) {
			s.Self.Untried = true
			s.reports[0].Cluster = cluster("b", 2)
		}, "Stop: defects", ""},
	})
}

func TestAHostJoins(t *testing.T) {
	data := cluster("a", 1, 2, 3)
	other := peer(3, cluster("b", 3))
	base := func() situation {
		s := situation{Facts: clusterid.Facts{Stage: clusterid.Joining, Self: clusterid.Report{ID: 4}, Empty: true}}
		s.add(peer(1, data))
		return s
	}
	checkRules(t, base, []rule{
		{"one cluster responds", unchanged, "Join", ""},
		{"its ID is that of an initial member", func(s *situation) { s.Self.ID = 2 }, "Stop: used ID", ""},
		{"its ID has joined before", func(s *situation) {
			s.reports[0].Cluster.Directories = cluster("a", 1, 4).Directories
		}, "Stop: used ID", ""},
		{"most peers have one cluster", func(s *situation) { s.add(peer(2, data), other) }, "Join", ""},
		{"no cluster has most peers", func(s *situation) { s.add(other) },
			"Stop: its peers belong to different clusters with one name, expected one cluster", ""},
	})
}

package admission

import (
	"cmp"
	"slices"

	"github.com/tenet-go/tenet/host/internal/nodeset"
	"github.com/tenet-go/tenet/host/internal/survey"
	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/machine"
)

// This file collects the arguments of clusterid.Decide.

// maxTargets bounds the nodes that a survey takes from one table of addresses, and
// separately the callers.
const maxTargets = 8

// targets returns the nodes with the lowest IDs of each table.
func (l Local) targets(tables ...map[machine.NodeID]string) (all []survey.Target) {
	for _, table := range tables {
		// Another cluster may have a node with this one's ID, but not at its address.
		sought := slices.DeleteFunc(survey.Sought(table), func(t survey.Target) bool {
			return t.ID == l.Node.ID && t.Address == l.Node.Peers[t.ID]
		})
		for _, t := range sought[:min(len(sought), maxTargets)] {
			t.Listed = l.lists(t)
			if indexOf(all, t) < 0 {
				all = append(all, t)
			}
		}
	}
	return all
}

// lists reports whether the configuration leads to a node.
func (l Local) lists(t survey.Target) bool {
	return !l.Node.PeersAreHints && l.Node.Peers[t.ID] == t.Address
}

func indexOf(targets []survey.Target, t survey.Target) int {
	return slices.IndexFunc(targets, func(other survey.Target) bool { return sameTarget(other, t) })
}

func sameTarget(a, b survey.Target) bool { return a.ID == b.ID && a.Address == b.Address }

func compareTargets(a, b survey.Target) int {
	return cmp.Or(cmp.Compare(a.ID, b.ID), cmp.Compare(a.Address, b.Address))
}

func (l Local) addresses(reports []clusterid.Report) map[machine.NodeID]string {
	table := map[machine.NodeID]string{}
	for _, r := range reports {
		table[r.ID] = cmp.Or(r.Address, l.Node.Peers[r.ID])
	}
	return table
}

// reports returns the responses of a survey, sorted.
func (l Local) reports(result survey.Result) (all []clusterid.Report) {
	own := l.Node.Peers[l.Node.ID]
	for _, response := range result.Responses {
		r := response.Report()
		r.Expects = r.Expects || own != "" && response.Addresses[l.Node.ID] == own
		r.VoterHere = own != "" && slices.ContainsFunc(r.Voters, func(id machine.NodeID) bool { return response.Addresses[id] == own })
		all = append(all, r)
	}
	slices.SortFunc(all, compareTargets)
	return all
}

// facts returns those that the configuration and a description have.
func (l Local) facts(stage clusterid.Stage, own *survey.Description) clusterid.Facts {
	return clusterid.Facts{
		Stage:         stage,
		Self:          survey.Response{Description: own, Target: survey.Target{Address: l.Node.Address()}}.Report(),
		Dynamic:       l.Node.Dynamic,
		MembersChange: l.Node.MembersChange,
		// A node with AtOnce and no name has asked nobody either.
		SelfCreates: l.Rule.Mode == creation.LikeEtcd || l.Rule.Mode == creation.AtOnce && !l.Node.PeersAreHints && l.Node.Dynamic,
	}
}

// hostFacts returns the facts of a host that has an identity.
func (m *Monitor) hostFacts(stage clusterid.Stage, result survey.Result) clusterid.Facts {
	c := &m.config
	own := c.Describe()
	f := c.facts(stage, own)
	past := c.History.Read()
	f.CopyOf = past.CopyOf
	if past.Excluded {
		f.RejectedBy = survey.Sought(past.ExcludedBy)
	}

	members, current := c.Members.Neighbors()
	for _, t := range result.Targets {
		// The cluster may have grown, so each surveyed node that this one knows counts.
		if !current && t.Sought && own.Knows(t.ID) {
			members = append(members, t.ID)
		}
	}
	f.Members = nodeset.Union(members, []machine.NodeID{c.Node.ID})
	f.Presumed = c.Node.Dynamic && !current
	return f
}

// allies returns the responses of the nodes of this node's cluster.
func allies(f clusterid.Facts, result survey.Result) []survey.Response {
	return slices.DeleteFunc(slices.Clone(result.Responses), func(r survey.Response) bool { return !f.IsAlly(r.Report()) })
}

// formerPeers returns the longest list of former peers that an ally has.
func formerPeers(allies []survey.Response) (longest []machine.NodeID) {
	for _, r := range allies {
		if len(r.Former) > len(longest) {
			longest = r.Former
		}
	}
	return longest
}

package clusterid_test

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/machine"
)

// This file has the records of spec/clusterid, and translates them to the types of Decide.

// call is an element of AllDecisions.
type call struct {
	Facts    specFacts
	Reports  []specReport
	Decision specDecision
}

type specFacts struct {
	Stage                 string
	Self                  specReport
	Named, Dynamic        bool
	Seeds                 int
	SelfSeeded, Moved     bool
	Wiped                 bool
	Blind                 bool
	Removed, Outdated     bool
	Unconfirmed           bool
	Deliverable           bool
	Log                   specLog
	Empty, Founding       bool
	Created               int64
	Members               []machine.NodeID
	Presumed              bool
	CopyOf                int
	RejectedBy, YieldedTo []specPlace
}

type specReport struct {
	ID                             machine.NodeID
	Address                        int
	Cluster, Met                   specCluster
	Quorum, Untried, Withdrawn     bool
	Name                           int
	Founders                       []int
	Seeds                          []string
	Proposal, Voters               []machine.NodeID
	Committed                      specLog
	Founded, LastSeen              int64
	Entering                       bool
	Predecessor                    machine.NodeID
	Sought, Listed, Expects, Stale bool
	// Machine and Home are history, which Decide does not get.
	Machine, Home int
}

type specCluster struct {
	Origin      int
	Nodes       []machine.NodeID
	Directories map[machine.NodeID]int
}

type specLog struct {
	Index  uint64
	Voters []machine.NodeID
}

type specPlace struct {
	ID      machine.NodeID
	Address int
}

type specDecision struct {
	Action, Reason        string
	Met                   specCluster
	Proposal              []machine.NodeID
	Outdated, Wiped       bool
	CopyOf                int
	Peers, Notify         []specPlace
	RejectedBy, YieldedTo []specPlace
}

var (
	stages = map[string]clusterid.Stage{
		"Entering":    clusterid.Entering,
		"Opening":     clusterid.Opening,
		"Running":     clusterid.Running,
		"Arriving":    clusterid.Arriving,
		"Replicating": clusterid.Replicating,
	}
	actionNames = map[clusterid.Action]string{
		clusterid.Serve:    "Serve",
		clusterid.Wait:     "Wait",
		clusterid.Found:    "Found",
		clusterid.Join:     "Join",
		clusterid.Withdraw: "Withdraw",
		clusterid.Stop:     "Stop",
		clusterid.SetAside: "SetAside",
		clusterid.Erase:    "Erase",
		clusterid.HandOver: "HandOver",
	}
	origins = []string{"", "backup", datadir.RecoveredOrigin("", "random")}
)

// text returns the name, address or directory ID for a number of the spec.
func text(prefix string, n int) string {
	if n == 0 {
		return ""
	}
	return fmt.Sprint(prefix, n)
}

// sorted returns nil for an empty set.
func sorted[T cmp.Ordered](set []T) []T { return slices.Sorted(slices.Values(set)) }

func (f specFacts) real() clusterid.Facts {
	var unconfirmed []uint64
	if f.Unconfirmed {
		unconfirmed = []uint64{2}
	}
	return clusterid.Facts{
		Stage:    stages[f.Stage],
		Self:     f.Self.real(),
		Named:    f.Named,
		Dynamic:  f.Dynamic,
		Seeds:    f.Seeds,
		Blind:    f.Blind,
		Patient:  true, // the spec has no timers
		Removed:  f.Removed,
		Outdated: f.Outdated,
		Yielded:  len(f.YieldedTo) > 0,
		Log: &clusterid.Log{
			Last:       f.Log.Index,
			Membership: f.Log.Index,
			OnlyVoter:  slices.Equal(f.Log.Voters, []machine.NodeID{f.Self.ID}),
		},
		Unconfirmed: unconfirmed,
		Deliverable: f.Deliverable,

		SelfSeeded: f.SelfSeeded,
		Moved:      f.Moved,
		Wiped:      f.Wiped,
		Empty:      f.Empty,
		Founding:   f.Founding,
		Created:    time.Unix(f.Created, 0),
		Members:    sorted(f.Members),
		Presumed:   f.Presumed,
		CopyOf:     text("host", f.CopyOf),
		RejectedBy: realPlaces(f.RejectedBy),
		YieldedTo:  realPlaces(f.YieldedTo),
	}
}

func (r specReport) real() clusterid.Report {
	var founders []string
	for _, name := range sorted(r.Founders) {
		founders = append(founders, text("name", name))
	}
	var lastSeen time.Time
	if r.LastSeen != 0 {
		lastSeen = time.Unix(r.LastSeen, 0)
	}
	return clusterid.Report{
		ID:        r.ID,
		Address:   text("host", r.Address),
		Cluster:   r.Cluster.real(),
		Quorum:    r.Quorum,
		Name:      text("name", r.Name),
		Founders:  founders,
		Seeds:     sorted(r.Seeds),
		Proposal:  sorted(r.Proposal),
		Met:       r.Met.real(),
		Untried:   r.Untried,
		Committed: clusterid.Membership{Index: r.Committed.Index, Voters: sorted(r.Committed.Voters)},
		Voters:    sorted(r.Voters),
		Founded:   time.Unix(r.Founded, 0),
		Withdrawn: r.Withdrawn,
		Sought:    r.Sought,
		Listed:    r.Listed,
		Expects:   r.Expects,
		Stale:     r.Stale,

		Entering:    r.Entering,
		Predecessor: r.Predecessor,
		LastSeen:    lastSeen,
	}
}

func (c specCluster) real() clusterid.Cluster {
	if len(c.Nodes) == 0 {
		return clusterid.Cluster{}
	}
	directories := map[machine.NodeID]string{}
	for id, directory := range c.Directories {
		directories[id] = text("directory", directory)
	}
	return clusterid.Cluster{Origin: origins[c.Origin], Nodes: sorted(c.Nodes), Directories: directories}
}

func realReports(set []specReport) (all []clusterid.Report) {
	for _, r := range set {
		all = append(all, r.real())
	}
	slices.SortFunc(all, compareReports)
	return all
}

func realPlaces(set []specPlace) (all []clusterid.Report) {
	for _, p := range set {
		all = append(all, clusterid.Report{ID: p.ID, Address: text("host", p.Address)})
	}
	slices.SortFunc(all, compareReports)
	return all
}

func compareReports(a, b clusterid.Report) int {
	return cmp.Or(cmp.Compare(a.ID, b.ID), cmp.Compare(a.Address, b.Address))
}

// summary is all of a decision that the spec has. Its reports have only IDs and addresses.
type summary struct {
	outcome               string
	met                   clusterid.Cluster
	proposal              []machine.NodeID
	outdated, wiped       bool
	copyOf                string
	peers, notify         []clusterid.Report
	rejectedBy, yieldedTo []clusterid.Report
}

func (d specDecision) outcome() string {
	if d.Reason == "" {
		return d.Action
	}
	return d.Action + ": " + d.Reason
}

func (d specDecision) real() summary {
	return summary{
		outcome:    d.outcome(),
		met:        d.Met.real(),
		proposal:   sorted(d.Proposal),
		outdated:   d.Outdated,
		wiped:      d.Wiped,
		copyOf:     text("host", d.CopyOf),
		peers:      realPlaces(d.Peers),
		notify:     realPlaces(d.Notify),
		rejectedBy: realPlaces(d.RejectedBy),
		yieldedTo:  realPlaces(d.YieldedTo),
	}
}

func summarize(d clusterid.Decision) summary {
	outcome := actionNames[d.Action]
	if d.Action == clusterid.Stop {
		outcome += ": " + kindOfStop(d.Reason)
	}
	return summary{
		outcome:    outcome,
		met:        d.Met,
		proposal:   d.Proposal,
		outdated:   d.Outdated,
		wiped:      d.Wiped,
		copyOf:     d.CopyOf,
		peers:      places(d.Peers),
		notify:     places(d.Notify),
		rejectedBy: places(d.RejectedBy),
		yieldedTo:  places(d.YieldedTo),
	}
}

func places(reports []clusterid.Report) (all []clusterid.Report) {
	for _, r := range reports {
		all = append(all, clusterid.Report{ID: r.ID, Address: r.Address})
	}
	slices.SortFunc(all, compareReports)
	return all
}

// kindOfStop returns the spec's word for the reason of a stop.
func kindOfStop(reason error) string {
	kinds := []struct {
		is         error
		text, kind string
	}{
		{clusterid.ErrUsedID, "", "used ID"},
		{clusterid.ErrTwoClusters, "do not respond now", "still yields"},
		{clusterid.ErrTwoClusters, "was their member before", "wiped"},
		{clusterid.ErrTwoClusters, "never admitted", "defects"},
		{clusterid.ErrTwoClusters, "", "gives way"},
		{clusterid.ErrRejected, "is a clone", "clone"},
		{clusterid.ErrRejected, "is an old copy", "old copy"},
		{clusterid.ErrRejected, "", "rejected"},
	}
	for _, k := range kinds {
		if errors.Is(reason, k.is) && strings.Contains(reason.Error(), k.text) {
			return k.kind
		}
	}
	return fmt.Sprint(reason)
}

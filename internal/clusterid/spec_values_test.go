package clusterid_test

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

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
	Stage                string
	Self                 specReport
	Dynamic, SelfCreates bool
	Accepted             specID
	Seeds                int
	SelfSeeded, Moved    bool
	Removed, Outdated    bool
	Unconfirmed          bool
	Deliverable          bool
	Log                  specLog
	Empty                bool
	Members              []machine.NodeID
	Presumed, Displaced  bool
	CopyOf               int
	RejectedBy           []specPlace
}

type specReport struct {
	ID                                 machine.NodeID
	Address                            int
	Cluster, Met                       specCluster
	Quorum, Untried, Entering, Empty   bool
	Name, Ticket                       int
	Founders                           []int
	Seeds                              []string
	Voters                             []machine.NodeID
	Committed                          specLog
	Sought, Listed, Expects, VoterHere bool
	// Machine, Home and Follows are history, which Decide does not get.
	Machine, Home, Follows int
}

type specCluster struct {
	ID          specID
	Origin      specOrigin
	Nodes       []machine.NodeID
	Directories map[machine.NodeID]int
}

type specID struct {
	Kind  string
	Texts map[machine.NodeID]int
}

type specOrigin struct {
	Kind  string
	After specID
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
	Action, Reason          string
	Met                     specCluster
	Proposal                specID
	Outdated                bool
	CopyOf                  int
	Peers                   []specPlace
	RejectedBy, DisplacedBy []specPlace
}

var (
	stages = map[string]clusterid.Stage{
		"Entering":    clusterid.Entering,
		"Opening":     clusterid.Opening,
		"Waiting":     clusterid.Waiting,
		"Running":     clusterid.Running,
		"Arriving":    clusterid.Arriving,
		"Replicating": clusterid.Replicating,
	}
	actionNames = map[clusterid.Action]string{
		clusterid.Serve:    "Serve",
		clusterid.Wait:     "Wait",
		clusterid.Found:    "Found",
		clusterid.Join:     "Join",
		clusterid.Stop:     "Stop",
		clusterid.SetAside: "SetAside",
		clusterid.Erase:    "Erase",
		clusterid.HandOver: "HandOver",
	}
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
		Dynamic:  f.Dynamic,
		Seeds:    f.Seeds,
		Removed:  f.Removed,
		Outdated: f.Outdated,
		Log: &clusterid.Log{
			Last:       f.Log.Index,
			Membership: f.Log.Index,
			OnlyVoter:  slices.Equal(f.Log.Voters, []machine.NodeID{f.Self.ID}),
		},
		Unconfirmed: unconfirmed,
		Deliverable: f.Deliverable,

		SelfSeeded:  f.SelfSeeded,
		SelfCreates: f.SelfCreates,
		Accepted:    f.Accepted.real(),
		Displaced:   f.Displaced,
		Moved:       f.Moved,
		Empty:       f.Empty,
		Members:     sorted(f.Members),
		Presumed:    f.Presumed,
		CopyOf:      text("host", f.CopyOf),
		RejectedBy:  realPlaces(f.RejectedBy),
	}
}

func (r specReport) real() clusterid.Report {
	var founders []string
	for _, name := range sorted(r.Founders) {
		founders = append(founders, text("name", name))
	}
	return clusterid.Report{
		ID:        r.ID,
		Address:   text("host", r.Address),
		Cluster:   r.Cluster.real(),
		Quorum:    r.Quorum,
		Name:      text("name", r.Name),
		Founders:  founders,
		Seeds:     sorted(r.Seeds),
		Ticket:    text("directory", r.Ticket),
		Met:       r.Met.real(),
		Untried:   r.Untried,
		Committed: clusterid.Membership{Index: r.Committed.Index, Voters: sorted(r.Committed.Voters)},
		Voters:    sorted(r.Voters),
		Sought:    r.Sought,
		Listed:    r.Listed,
		Expects:   r.Expects,
		VoterHere: r.VoterHere,
		Entering:  r.Entering,
		Empty:     r.Empty,
	}
}

func (c specCluster) real() clusterid.Cluster {
	if len(c.Nodes) == 0 {
		return clusterid.Cluster{}
	}
	return clusterid.Cluster{ID: c.ID.real(), Origin: c.Origin.real(), Nodes: sorted(c.Nodes), Directories: realDirectories(c.Directories)}
}

// realDirectories returns nil for an empty function.
func realDirectories(numbers map[machine.NodeID]int) map[machine.NodeID]string {
	if len(numbers) == 0 {
		return nil
	}
	directories := map[machine.NodeID]string{}
	for id, directory := range numbers {
		directories[id] = text("directory", directory)
	}
	return directories
}

func (id specID) real() string {
	switch id.Kind {
	case "init":
		return clusterid.ForInit(realDirectories(id.Texts))
	case "data":
		return clusterid.ForData("", realDirectories(id.Texts))
	}
	return ""
}

func (o specOrigin) real() string {
	switch o.Kind {
	case "restored":
		return restoredOrigin(o.After.real())
	case "recovered":
		return recoveredOrigin(o.After.real())
	case "detached":
		return detachedOrigin
	}
	return ""
}

// restoredOrigin returns the origin of a backup of the cluster with an ID, which may be "".
func restoredOrigin(former string) string {
	return datadir.DerivedOrigin("", datadir.After("backup", former))
}

func recoveredOrigin(former string) string {
	return datadir.RecoveredOrigin("", datadir.After("random", former))
}

var detachedOrigin = datadir.DetachedOrigin("", "random", "0123")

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
	outcome                 string
	met                     clusterid.Cluster
	proposal                string
	outdated                bool
	copyOf                  string
	peers                   []clusterid.Report
	rejectedBy, displacedBy []clusterid.Report
}

func (d specDecision) outcome() string {
	if d.Reason == "" {
		return d.Action
	}
	return d.Action + ": " + d.Reason
}

func (d specDecision) real() summary {
	return summary{
		outcome:     d.outcome(),
		met:         d.Met.real(),
		proposal:    d.Proposal.real(),
		outdated:    d.Outdated,
		copyOf:      text("host", d.CopyOf),
		peers:       realPlaces(d.Peers),
		rejectedBy:  realPlaces(d.RejectedBy),
		displacedBy: realPlaces(d.DisplacedBy),
	}
}

func summarize(d clusterid.Decision) summary {
	outcome := actionNames[d.Action]
	if d.Action == clusterid.Stop {
		outcome += ": " + kindOfStop(d.Reason)
	}
	return summary{
		outcome:     outcome,
		met:         d.Met,
		proposal:    d.Proposal,
		outdated:    d.Outdated,
		copyOf:      d.CopyOf,
		peers:       places(d.Peers),
		rejectedBy:  places(d.RejectedBy),
		displacedBy: places(d.DisplacedBy),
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
		{clusterid.ErrTwoClusters, "stopped for another one before", "displaced"},
		{clusterid.ErrTwoClusters, "was restored or recovered", "superseded"},
		{clusterid.ErrTwoClusters, "was their member before", "wiped"},
		{clusterid.ErrTwoClusters, "never admitted", "defects"},
		{clusterid.ErrTwoClusters, "not created together", "created apart"},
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

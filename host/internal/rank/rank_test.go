//go:build extended

package rank

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/internal/history"
	"github.com/tenet-go/tenet/host/internal/node"
	"github.com/tenet-go/tenet/host/internal/survey"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/hostapi"
	"github.com/tenet-go/tenet/machine"
)

type table = map[machine.NodeID]string

var founded = time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)

// meeting returns the view of node 1, a cluster by itself, that node 4 of an older cluster
// with a quorum has dialed.
func meeting() (*View, *survey.Response) {
	own := []machine.NodeID{1}
	view := &View{
		Config:  node.Config{ID: 1, Dynamic: true},
		Own:     &survey.Description{Node: 1, Nodes: own, DirectoryIDs: table{1: "a"}},
		Dates:   history.NewDates(founded, founded),
		Members: own,
	}
	other := &survey.Description{Node: 4, Nodes: []machine.NodeID{4}, DirectoryIDs: table{4: "d"}, Quorum: new(true)}
	return view, &survey.Response{Description: other, Address: "four:1", Dialed: true, Founded: founded.Add(-time.Hour)}
}

func TestWhichClusterStops(t *testing.T) {
	recovered := datadir.RecoveredOrigin("", "x")
	younger := founded.Add(time.Hour)
	for name, c := range map[string]struct {
		change func(*View, *survey.Response)
		want   error
	}{
		"the other is older":       {func(*View, *survey.Response) {}, ErrTwoClusters},
		"it has no quorum":         {func(_ *View, r *survey.Response) { r.Quorum = new(false) }, nil},
		"it is younger":            {func(_ *View, r *survey.Response) { r.Founded = younger }, nil},
		"it is at a stale address": {func(_ *View, r *survey.Response) { r.Dialed = false }, nil},
		"the own age is unknown":   {func(v *View, _ *survey.Response) { v.Dates = history.Dates{} }, nil},
		"this one was recovered":   {func(v *View, _ *survey.Response) { v.Own.Origin = recovered }, nil},
		"it is younger, but recovered": {func(_ *View, r *survey.Response) {
			r.Founded = younger
			r.Origin = recovered
		}, ErrTwoClusters},
		"it is younger, but this one has nothing to serve": {func(v *View, r *survey.Response) {
			r.Founded = younger
			v.Founding = true
		}, ErrTwoClusters},
		"it knew this empty node": {func(v *View, r *survey.Response) {
			r.DirectoryIDs[1] = "lost"
			v.Own.DirectoryIDs = nil
			v.Empty = true
		}, hostapi.ErrUsedID},
	} {
		view, r := meeting()
		c.change(view, r)
		view.Survey.Responses = map[machine.NodeID]survey.Response{4: *r}
		_, err := view.Exclusion()
		require.ErrorIs(t, err, c.want, name)
	}
}

func TestOnlyASlightlyYoungerClusterTies(t *testing.T) {
	for later, want := range map[time.Duration]bool{-1: false, 0: true, TieWindow - 1: true, TieWindow: false} {
		view, r := meeting()
		r.Founded = founded.Add(later)
		require.Equal(t, want, view.Ties(*r), later)
	}
}

func TestSilenceDoesNotEndAYield(t *testing.T) {
	view, r := meeting()
	require.ErrorIs(t, view.StillYields(table{4: r.Address}), ErrTwoClusters)
	view.Survey.Responses = map[machine.NodeID]survey.Response{4: *r}
	require.NoError(t, view.StillYields(table{4: r.Address}))
}

func TestSettingsIsolateOnlyANodeThatHasNeverConnected(t *testing.T) {
	view, _ := meeting()
	view.Members = []machine.NodeID{1, 2, 3}
	view.Survey.Errors = map[machine.NodeID]error{2: transport.OtherSettings}
	require.NoError(t, view.Isolation(), "one is no majority")
	view.Survey.Errors[3] = transport.OtherSettings
	require.ErrorIs(t, view.Isolation(), ErrRejected)
	view.Own.DirectoryIDs[2] = "b"
	require.NoError(t, view.Isolation())
}

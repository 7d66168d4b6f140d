package vr_test

import (
	"bytes"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/detector/estimate"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/machine/machinetest"
	"github.com/tenet-go/tenet/recovery/recoverytest"
	"github.com/tenet-go/tenet/recovery/vr"
	"github.com/tenet-go/tenet/rsm/replog"
)

type ids = []machine.NodeID

func TestNewListsAllThatIsWrong(t *testing.T) {
	_, err := vr.New(vr.Config{Nodes: ids{1, 1}, Timeout: 100, Detection: estimate.Fixed{Timeout: 1}, Lease: 2, Fence: 1, MessageBytes: -1})
	require.ErrorIs(t, err, vr.ErrConfig)
	for _, field := range []string{"Strategy", "Nodes", "Timeout", "Detection", "Lease", "MessageBytes"} {
		require.ErrorContains(t, err, field)
	}
}

func start(t *testing.T, c vr.Config) (*vr.Protocol, replog.Node) {
	p, err := vr.New(c)
	require.NoError(t, err)
	return p, p.Recover(1, p.Empty(1), &machine.Output{}).(replog.Node)
}

func TestRefusedRequestsChangeNothing(t *testing.T) {
	p, n := start(t, vr.Config{Strategy: vr.Chain, Nodes: ids{1, 2, 3}})
	before := n.AppendTo(nil)
	for want, ops := range map[error][]machine.Op{
		vr.ErrNotPrimary: {p.Propose("x"), p.TransferLeadership(0), vr.Resign{}},
		vr.ErrNoPrimary:  {p.ReadIndex()},
		vr.ErrRequest: {
			p.TakeSnapshot(machine.Blob{Index: 1}), vr.Entered{}, vr.ChangeView{View: 2, Chain: ids{2, 1}}, vr.ChangeView{View: 1, Chain: ids{2, 1}},
			vr.ChangeView{View: 1, Chain: ids{1}}, vr.ChangeView{View: 1, Chain: ids{1, 2, 2}}, vr.ChangeView{View: 1, Chain: ids{1, 2, 4}},
		},
	} {
		for _, op := range ops {
			require.ErrorIs(t, n.Check(op), want, op)
			var out machine.Output
			n.Step(machine.Request{ID: 1, Op: op}, &out)
			require.True(t, out.Empty(), op)
			require.Equal(t, before, n.AppendTo(nil), op)
		}
	}
}

func TestProposalsAreRefusedWhileTooMuchIsPending(t *testing.T) {
	p, n := start(t, vr.Config{Strategy: vr.PrimaryBackup, Nodes: ids{1}, PendingBytes: 1})
	for _, in := range []machine.Input{
		machine.Request{ID: 1, Op: vr.ChangeView{View: 1}}, machine.Request{ID: 2, Op: p.Propose("x")}, machine.Flush{}, machine.Persisted{Seq: 1},
	} {
		n.Step(in, &machine.Output{})
	}
	require.ErrorIs(t, n.Check(p.Propose("y")), vr.ErrBusy)
	n.Step(machine.Persisted{Seq: 2}, &machine.Output{})
	require.NoError(t, n.Check(p.Propose("y")))
}

func TestOnlyAStandbyOfReplayIsCold(t *testing.T) {
	for strategy, want := range map[vr.Strategy]bool{vr.PrimaryBackup: false, vr.Chain: false, vr.Replay: true} {
		_, n := start(t, vr.Config{Strategy: strategy, Nodes: ids{1}})
		require.Equal(t, want, n.(*vr.Node).Cold(), "%v, before it leads", strategy)

		change := vr.ChangeView{View: 1}
		if strategy == vr.Chain {
			change.Chain = ids{1}
		}
		takeOver := []machine.Input{machine.Request{ID: 1, Op: change}, machine.Flush{}, machine.Persisted{Seq: 1}}
		for _, in := range takeOver {
			n.Step(in, &machine.Output{})
		}
		require.False(t, n.(*vr.Node).Cold(), "%v, as the primary", strategy)
	}
}

func TestPendingBytesDefaultsTo8MiB(t *testing.T) {
	p, n := start(t, vr.Config{Strategy: vr.PrimaryBackup, Nodes: ids{1}})
	n.Step(machine.Request{ID: 1, Op: vr.ChangeView{View: 1}}, &machine.Output{})
	n.Step(machine.Request{ID: 2, Op: p.Propose(string(make([]byte, 8<<20-1024)))}, &machine.Output{})
	require.NoError(t, n.Check(p.Propose("y")))
	n.Step(machine.Request{ID: 3, Op: p.Propose(string(make([]byte, 1024)))}, &machine.Output{})
	require.ErrorIs(t, n.Check(p.Propose("y")), vr.ErrBusy)
}

func TestStartViewChangeIsResentOnlyToNodesThatHaveNotVoted(t *testing.T) {
	_, n := start(t, vr.Config{Strategy: vr.PrimaryBackup, Nodes: ids{1, 2, 3, 4, 5}, Manual: true})
	n.Step(machine.Request{ID: 1, Op: vr.ChangeView{View: 1}}, &machine.Output{})
	n.Step(machine.Receive{From: 3, Message: vr.DoViewChange{View: 1}}, &machine.Output{})
	var out machine.Output
	n.Step(machine.Fire{Timer: vr.HeartbeatTimer}, &out)
	var to ids
	for _, s := range out.Sends {
		to = append(to, s.To)
	}
	require.Equal(t, ids{2, 4, 5}, to)
}

func TestSilenceDuringAPauseOfTheObserverDoesNotCount(t *testing.T) {
	_, n := start(t, vr.Config{Strategy: vr.PrimaryBackup, Nodes: ids{1, 2, 3}, Timeout: time.Second})
	n.Step(machine.At{Input: machine.Receive{From: 2, Message: vr.Beat{Strategy: vr.PrimaryBackup}}}, &machine.Output{})
	for i, unsuspected := range []int{1, 1, 1, 0} { // one timeout after the pause
		var out machine.Output
		n.Step(machine.At{Now: time.Minute + time.Duration(i)*400*time.Millisecond, Input: machine.Fire{Timer: vr.WatchTimer}}, &out)
		require.Equal(t, unsuspected, out.Sends[0].Message.(vr.Beat).Hears.Len(), "watch %d", i)
	}
}

func TestAnOfferDecodesToItself(t *testing.T) {
	offer := vr.Offer{View: 2, Index: 300}
	m, err := vr.Codec{Strategy: vr.Replay}.DecodeMessage(offer.AppendTo(nil))
	require.NoError(t, err)
	require.Equal(t, offer, m)
}

func TestHeartbeatsOfAnotherStrategyAreReported(t *testing.T) {
	_, err := vr.Codec{Strategy: vr.Chain}.DecodeMessage(vr.Beat{Strategy: vr.Replay}.AppendTo(nil))
	require.ErrorContains(t, err, "the sender runs replay, expected chain")
}

func fold(records []machine.Record) (s *vr.Storage, err error) {
	s = &vr.Storage{}
	for _, r := range records {
		err = errors.Join(err, s.Add(r))
	}
	return s, err
}

func TestTheBetterLogSurvives(t *testing.T) {
	p, _ := start(t, vr.Config{Strategy: vr.Replay, Nodes: ids{1}})
	disk := recoverytest.Disk
	for name, logs := range map[string][2][]machine.Record{
		"longer":                    {disk(1, 0, "a", "b"), disk(1, 1, "a")},
		"later":                     {disk(2, 0, "c"), disk(1, 0, "a", "b")},
		"has fetched more commits":  {disk(1, 2, "a", "b"), disk(2, 0, "a")},
		"has fetched other commits": {disk(1, 1, "c"), disk(2, 0, "a", "b")},
	} {
		better, err := fold(logs[0])
		require.NoError(t, err)
		worse, err := fold(logs[1])
		require.NoError(t, err)
		records, err := p.Survive(better, []machine.Durable{worse, better})
		require.NoError(t, err, name)
		require.Equal(t, better.Records(), records, name)
		_, err = p.Survive(worse, []machine.Durable{worse, better})
		require.Equal(t, &replog.BehindError{Other: 1}, err, name)
	}
}

func TestSummariesAddUpToTheStorage(t *testing.T) {
	large := string(make([]byte, 600<<10))
	var s vr.Storage
	for _, r := range []machine.Record{
		vr.Entered{View: 1}, vr.Logged{Entries: []string{"a"}, Commit: 1}, vr.Adopted{Commit: 1, Entries: []string{large, large, "b", large}},
		vr.Entered{View: 3}, vr.Logged{After: 1, Entries: []string{"c"}, Commit: 2}, vr.Received{Snapshot: machine.Blob{Index: 9, Size: 2}, Offset: 1},
		vr.Checkpoint{Snapshot: machine.Blob{Index: 1}}, vr.Checkpoint{Snapshot: machine.Blob{Index: 9, Size: 2}},
	} {
		require.NoError(t, s.Add(r))
		again, err := fold(s.Records())
		require.NoError(t, err)
		require.True(t, bytes.Equal(s.AppendTo(nil), again.AppendTo(nil)), "after %.50v", r)
	}
	require.Equal(t, []machine.Blob{{Index: 9, Size: 2}}, s.Blobs())
}

// The systems of the other rungs have no monitor, or do not check clones and encodings.
func TestNodesWithMonitorsKeepTheContract(t *testing.T) {
	s, err := recoverytest.Simulated(vr.Replay, 3, true)
	require.NoError(t, err)
	log := s.Protocol.(replog.Protocol)
	s.Properties = nil
	totals, err := walk.Many(t.Context(), func() *explore.System { return machinetest.Checked(s, log.Codec()) }, walk.Options{
		Seed: 1, Workers: 1, Events: 400, Faults: []walk.Fault{walk.LateDuplicate}, Timing: log.Timeout, Bound: 100 * time.Millisecond,
	})
	require.NoError(t, err)
	require.Nil(t, totals.Violation, "%v", totals.Violation)
}

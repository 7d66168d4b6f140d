package admission

import (
	"context"
	"errors"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/internal/history"
	"github.com/tenet-go/tenet/host/internal/node"
	"github.com/tenet-go/tenet/host/internal/survey"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/machine"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

type table = map[machine.NodeID]string

// clientOf returns a Client that reaches only these nodes.
func clientOf(self machine.NodeID, nodes map[string]*survey.Description) survey.Client {
	return survey.Client{Self: self, Dial: func(_ context.Context, address string) (net.Conn, error) {
		d := nodes[address]
		if d == nil {
			return nil, errors.New("connection refused")
		}
		near, far := net.Pipe()
		go d.Send(nil, far)
		return near, nil
	}}
}

func localOf(nodes map[string]*survey.Description) Local {
	dir := disktest.New(1).Folder()
	return Local{
		Node:    node.Config{ID: 1, Dynamic: true, Peers: table{1: "one", 2: "two"}},
		Dir:     dir,
		History: history.New(nil, dir, nil),
		Client:  clientOf(1, nodes),
	}
}

func TestOnlyAnEmptyNodeThatStartsAtOnceIsRefused(t *testing.T) {
	l := localOf(map[string]*survey.Description{"two": {Node: 2, Nodes: []machine.NodeID{2}, DirectoryIDs: table{2: "b"}}})
	_, err := l.SurveyFirst(t.Context())
	require.NoError(t, err, "it waits in the lobby")

	l.Rule.Mode = creation.AtOnce
	_, err = l.SurveyFirst(t.Context())
	require.ErrorIs(t, err, clusterid.ErrTwoClusters)
}

func TestCallersAreBoundedAndExpire(t *testing.T) {
	var c callers
	now := time.Now()
	call := func(id machine.NodeID, at time.Time) { c.add(call{from: survey.Target{ID: id}, at: at}) }
	for id := range machine.NodeID(2 * maxTargets) {
		call(id, now)
	}
	require.Len(t, c.take(now), maxTargets)
	call(1, now)
	call(2, now.Add(time.Second))
	require.Len(t, c.take(now.Add(callerLifetime+1)), 1)
}

func TestSettingsIsolateOnlyANodeThatHasNeverConnected(t *testing.T) {
	facts := clusterid.Facts{Members: []machine.NodeID{1, 2, 3}}
	own := &survey.Description{Node: 1, DirectoryIDs: table{1: "a"}}
	result := survey.Result{Errors: map[machine.NodeID]error{2: transport.OtherSettings}}
	require.NoError(t, isolation(facts, own, result), "one is no majority")
	result.Errors[3] = transport.OtherSettings
	require.ErrorIs(t, isolation(facts, own, result), clusterid.ErrRejected)
	own.DirectoryIDs[2] = "b"
	require.NoError(t, isolation(facts, own, result))
}

//go:build extended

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
	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/host/internal/node"
	"github.com/tenet-go/tenet/host/internal/survey"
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

func TestAnEmptyNodeRemembersToWhomItHasYielded(t *testing.T) {
	nodes := map[string]*survey.Description{"two": {Node: 2, Nodes: []machine.NodeID{2}, DirectoryIDs: table{2: "b"}}}
	l := localOf(nodes)
	_, err := l.SurveyFirst(t.Context())
	require.ErrorContains(t, err, "nodes [2] have the older one")

	delete(nodes, "two")
	_, err = l.SurveyFirst(t.Context())
	require.ErrorContains(t, err, "do not respond now")

	l.Node.Peers[2] = "corrected"
	_, err = l.SurveyFirst(t.Context())
	require.NoError(t, err)
}

func TestADirectoryIsACloneOnlyWhileTheOriginalResponds(t *testing.T) {
	id := identity.Identity{Node: 1, Directory: [16]byte{1}}
	known := table{1: id.DirectoryID()}
	nodes := map[string]*survey.Description{
		"two":      {Node: 2, DirectoryIDs: known, Connected: []machine.NodeID{1}, Addresses: table{1: "original"}},
		"original": {Node: 1, DirectoryIDs: known},
	}
	l := localOf(nodes)
	require.NoError(t, identity.Write(l.Dir, id))
	_, err := l.SurveyFirst(t.Context())
	require.ErrorContains(t, err, "already runs at original")

	delete(nodes, "original")
	_, err = l.SurveyFirst(t.Context())
	require.NoError(t, err)
}

func TestDialersAreBoundedAndExpire(t *testing.T) {
	var s suspects
	now := time.Now()
	for id := range machine.NodeID(2 * survey.MaxTargets) {
		s.addDialer(id, "first", now)
	}
	require.Len(t, s.recentDialers(now), survey.MaxTargets)
	s.addDialer(1, "again", now.Add(time.Second))
	require.Len(t, s.recentDialers(now.Add(dialerLifetime+1)), 1)
}

package founding_test

import (
	"context"
	"errors"
	"net"
	"testing"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/internal/founding"
	"github.com/tenet-go/tenet/host/internal/identity"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/host/internal/node"
	"github.com/tenet-go/tenet/host/internal/settings"
	"github.com/tenet-go/tenet/host/internal/survey"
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

func startOf(c node.Config) founding.Start {
	return founding.Start{Node: c, Dir: disktest.New(1).Folder(), Reserve: func() error { return nil }, Rule: creation.Rule{Mode: creation.AtOnce}}
}

func TestWhatARestartMayChange(t *testing.T) {
	grow := func(c *node.Config) { c.Peers = table{2: "two:1"} }
	for name, c := range map[string]struct {
		change                     func(*node.Config)
		membersChange, provisional bool
		want                       error
	}{
		"the node ID":                      {change: func(c *node.Config) { c.ID = 2 }, want: identity.ErrMismatch},
		"the node ID after a failed start": {change: func(c *node.Config) { c.ID = 2 }, provisional: true},
		"fixed members":                    {change: grow, want: identity.ErrMismatch},
		"members that may change":          {change: grow, membersChange: true},
		"a setting":                        {change: func(c *node.Config) { c.Fixed = settings.Values{"a": "2"} }, want: settings.ErrDiffer},
	} {
		s := startOf(node.Config{ID: 1, Cluster: "test", MembersChange: c.membersChange})
		first, err := s.Identify()
		require.NoError(t, err)
		stored := settings.File{Host: settings.Values{"a": "1"}, Provisional: c.provisional}
		require.NoError(t, settings.Write(s.Dir, stored))

		c.change(&s.Node)
		second, err := s.Identify()
		require.ErrorIs(t, err, c.want, name)
		if err == nil {
			require.Equal(t, s.Node.Nodes(), second.Nodes, name)
			require.Equal(t, first.Directory, second.Directory, name)
		}
	}
}

func TestJoin(t *testing.T) {
	initial := []machine.NodeID{1}
	for name, c := range map[string]struct {
		peer *survey.Description
		want error
	}{
		"a new ID":    {&survey.Description{Node: 1, Nodes: initial, DirectoryIDs: table{1: "a"}}, nil},
		"a used ID":   {&survey.Description{Node: 1, Nodes: initial, DirectoryIDs: table{1: "a", 2: "b"}}, clusterid.ErrUsedID},
		"no response": {nil, founding.ErrNoResponse},
	} {
		s := startOf(node.Config{ID: 2, Cluster: "test", Dynamic: true, Join: true, Peers: table{1: "one:1"}})
		s.Client = clientOf(2, map[string]*survey.Description{"one:1": c.peer})
		id, err := s.Identify()
		require.ErrorIs(t, err, c.want, name)
		known, readErr := layout.ReadTable(s.Dir, layout.PeersFile)
		require.NoError(t, readErr)
		if err != nil {
			require.Empty(t, known, name)
			continue
		}
		require.Equal(t, initial, id.Nodes)
		require.Equal(t, c.peer.DirectoryIDs, known)
	}
}

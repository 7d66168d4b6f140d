package offline_test

import (
	"errors"
	"io"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/replicated/internal/offline"
	"github.com/tenet-go/tenet/rsm/replog"
)

var raftLog = offline.Log{Name: "raft", New: func(id host.Identity) (replog.Protocol, error) {
	return raft.New(raft.Config{Voters: id.Nodes})
}}

// filled returns the directory of one of three nodes, whose log ends at index.
func filled(t *testing.T, cluster string, id machine.NodeID, index uint64) offline.Config {
	c := offline.Config{Folder: disktest.New(uint64(id)).Folder(), Logs: []offline.Log{raftLog}}
	peers := map[machine.NodeID]string{1: "host1:1", 2: "host2:1", 3: "host3:1"}
	config := host.Config{
		ID: id, Cluster: cluster, Folder: c.Folder, Listen: peers[id], Peers: peers, SegmentBytes: 1 << 16,
	}
	require.NoError(t, host.Create(config, "backup", func(h *host.Host) error {
		log, err := raftLog.New(h.Identity())
		require.NoError(t, err)
		return offline.Fill(h, log, offline.Seed{Group: 1, Index: index, Write: func(w io.Writer) error {
			_, err := io.WriteString(w, "state")
			return err
		}})
	}))
	return c
}

func TestOpenTriesEachLog(t *testing.T) {
	wrong := offline.Log{Name: "wrong", New: func(host.Identity) (replog.Protocol, error) {
		return nil, errors.New("unreadable")
	}}
	c := filled(t, "a", 1, 5)
	c.Logs = []offline.Log{wrong}
	_, err := offline.Open(c)
	require.EqualError(t, err, "as wrong: unreadable")

	c.Logs = []offline.Log{wrong, raftLog}
	d, err := offline.Open(c)
	require.NoError(t, err)
	require.Equal(t, "raft", d.LogName)
	require.EqualValues(t, 5, d.Groups[0].Machine().State().Last)
	require.NoError(t, d.Close())
}

func TestRecoverChecksTheOtherSurvivors(t *testing.T) {
	for name, c := range map[string]struct {
		other   offline.Config
		problem string
	}{
		"it is behind":             {other: filled(t, "a", 2, 4)},
		"it is ahead":              {filled(t, "a", 2, 6), "node 2 has a more recent log"},
		"it is the same node":      {filled(t, "a", 1, 5), "expected different nodes of one cluster"},
		"it is of another cluster": {filled(t, "b", 2, 5), "expected different nodes of one cluster"},
	} {
		own := filled(t, "a", 1, 5)
		err := offline.Recover(offline.Recovery{Node: own, Others: []offline.Config{c.other}})
		members := []machine.NodeID{1}
		if c.problem == "" {
			require.NoError(t, err, name)
		} else {
			require.ErrorContains(t, err, c.problem, name)
			members = []machine.NodeID{1, 2, 3}
		}
		id, err := host.ReadIdentity(own.Folder)
		require.NoError(t, err)
		require.Equal(t, members, id.Nodes, name)
	}
}

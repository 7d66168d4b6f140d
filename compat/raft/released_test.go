package raft_test

// These tests open what the releases wrote: see package internal/selftest/released of the
// root module. This file, cluster_test.go and program_test.go also run at 15c13a1f2, and
// must use only its API.
//
// The stores belong to the program, so their files are no format of Tenet. A fixture has
// what the release has passed to them: logs, keys and snapshots.

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/compat/raft"
)

// storedServer has the contents of one server's stores.
type storedServer struct {
	ID        string
	Logs      []*raft.Log
	Numbers   map[string]uint64
	Values    map[string][]byte
	Snapshots []storedSnapshot
}

type storedSnapshot struct {
	Meta raft.SnapshotMeta
	Data []byte
}

func fixturePath(release, name string) string {
	return filepath.Join("testdata", release, name+".json")
}

// load plans the servers of a fixture, and fills their stores.
func (c *cluster) load(release, name string) {
	text, err := os.ReadFile(fixturePath(release, name))
	require.NoError(c, err)
	var servers []storedServer
	require.NoError(c, json.Unmarshal(text, &servers))
	for _, stored := range servers {
		s := c.plan(stored.ID)
		require.NoError(c, s.store.InmemStore.StoreLogs(stored.Logs))
		for key, number := range stored.Numbers {
			require.NoError(c, s.store.SetUint64([]byte(key), number))
		}
		for key, value := range stored.Values {
			require.NoError(c, s.store.Set([]byte(key), value))
		}
		for _, snapshot := range stored.Snapshots {
			s.snapshots.closed.add(&sink{store: s.snapshots, meta: snapshot.Meta, data: snapshot.Data})
			s.snapshots.created.Add(1)
		}
	}
}

// number returns a number of the stable store, or 0.
func (s *server) number(key string) uint64 {
	number, _ := s.store.GetUint64([]byte(key)) // a missing key is the only error
	return number
}

// releasedFixtures check a cluster whose servers have not started yet. They start
// it, and return the state that it must have.
var releasedFixtures = map[string]func(*cluster) (state string){
	// The snapshot has one change of the members, and the log has another.
	"stopped": func(c *cluster) string {
		c.start(c.servers...)
		c.settle()
		c.requireVoters(c.servers...)
		return "snapshot tail+extension"
	},
	// All logs end with the joint step of adding the fourth voter.
	"changing": func(c *cluster) string {
		joint, err := c.servers[0].store.LastIndex()
		require.NoError(c, err)
		c.start(c.servers...)
		leader := c.settle()
		require.True(c, leader.hasConfigurationAfter(joint), "the leader adds the last step")
		c.requireVoters(c.servers...)
		return "before"
	},
	"restored": func(c *cluster) string {
		c.start(c.servers...)
		return "restored tail"
	},
	// The leader is lost, and the two others have the backup only in their logs.
	"sealed": func(c *cluster) string {
		for _, s := range c.servers {
			require.Empty(c, s.snapshots.closed.all())
		}
		c.start(c.servers...)
		return "restored"
	},
	// Without the stored note, NewRaft would fail on the backup that the FSM refuses.
	"refused": func(c *cluster) string {
		c.start(c.servers...)
		require.NoError(c, c.settle().Restore(backup(1, "good")))
		return "good"
	},
	// A voter has lost its stores, and its repair has begun.
	"repairing": func(c *cluster) string {
		isRepairing := func(s *server) bool { return s.number("TenetRepair") != 0 }
		require.True(c, slices.ContainsFunc(c.servers, isRepairing))
		c.start(c.servers...)
		c.must(c.settle().Barrier(0))
		c.settle()
		require.False(c, slices.ContainsFunc(c.servers, isRepairing))
		return "before"
	},
}

func (s *server) hasConfigurationAfter(index uint64) bool {
	var log raft.Log
	for s.store.GetLog(index+1, &log) == nil {
		if log.Type == raft.LogConfiguration {
			return true
		}
		index++
	}
	return false
}

func TestReleasedData(t *testing.T) {
	for _, release := range []string{"15c13a1f2"} {
		for name, open := range releasedFixtures {
			t.Run(release+"/"+name, func(t *testing.T) {
				run(t, func(c *cluster) {
					c.load(release, name)
					state := open(c)
					c.requireState(c.servers, state)

					c.write(c.settle(), "new")
					c.restart(c.servers...)
					c.requireState(c.servers, state+" new")
				})
			})
		}
	}
}

package raft_test

// TestWriteFixtures in internal/selftest/released compiles this file with the code of the
// releases since 15c13a1f2.

import (
	"bytes"
	"encoding/json"
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/compat/raft"
	core "github.com/tenet-go/tenet/raft"
)

// The keys of the stable store, which has no method that lists them.
var (
	numberKeys = []string{"CurrentTerm", "LastVoteTerm", "TenetRepair", "TenetRefusedSnapshot"}
	valueKeys  = []string{"LastVoteCand", "TenetCheckpoint"}
)

// writers return the servers that belong into the fixture.
var writers = map[string]func(*cluster) []*server{
	"stopped":   writeStopped,
	"changing":  writeChanging,
	"restored":  writeRestored,
	"sealed":    writeSealed,
	"refused":   writeRefused,
	"repairing": writeRepairing,
}

func TestWrite(t *testing.T) {
	for name, write := range writers {
		t.Run(name, func(t *testing.T) {
			run(t, func(c *cluster) {
				servers := write(c)
				c.stop(c.servers...)
				var all []storedServer
				for _, s := range servers {
					all = append(all, c.readStores(s))
				}
				text, err := json.MarshalIndent(all, "", "\t")
				require.NoError(t, err)
				require.NoError(t, os.WriteFile(fixturePath(os.Getenv("TENET_RELEASE"), name), append(text, '\n'), 0o644))
			})
		})
	}
}

func (c *cluster) readStores(s *server) storedServer {
	stored := storedServer{ID: string(s.ID), Numbers: map[string]uint64{}, Values: map[string][]byte{}}
	first, _ := s.store.FirstIndex()
	last, _ := s.store.LastIndex()
	for index := max(first, 1); index <= last; index++ {
		log := new(raft.Log)
		require.NoError(c, s.store.GetLog(index, log))
		stored.Logs = append(stored.Logs, log)
	}
	for _, key := range numberKeys {
		if number := s.number(key); number != 0 {
			stored.Numbers[key] = number
		}
	}
	for _, key := range valueKeys {
		if value, err := s.store.Get([]byte(key)); err == nil {
			stored.Values[key] = value
		}
	}
	for _, snapshot := range s.snapshots.closed.all() {
		stored.Snapshots = append(stored.Snapshots, storedSnapshot{snapshot.meta, snapshot.data})
	}
	return stored
}

func writeStopped(c *cluster) []*server {
	leader, _ := c.found(2)
	c.join(leader, "c")
	c.write(leader, "snapshot")
	pass(settleTime)
	for _, s := range c.servers {
		c.must(s.Snapshot())
	}
	c.join(leader, "d")
	c.must(leader.ApplyLog(raft.Log{Data: []byte("tail"), Extensions: []byte("+extension")}, 0))
	c.must(leader.Barrier(0))
	pass(settleTime)
	return c.servers
}

// writeChanging lets no store take the last step of a change.
func writeChanging(c *cluster) []*server {
	leader, _ := c.found(3)
	c.write(leader, "before")
	added := c.plan("d")
	c.start(added)
	isLastStep := func(log *raft.Log) bool {
		return isStep(log, core.Final) && slices.Contains(raft.DecodeConfiguration(log.Data).Servers, added.Server)
	}
	for _, s := range c.servers {
		s.store.refuses.Store(&isLastStep)
	}
	leader.AddVoter(added.ID, added.Address, 0, 0)
	pass(electionTimeout / 2)
	for _, s := range c.servers {
		logs := c.readStores(s).Logs
		require.True(c, isStep(logs[len(logs)-1], core.Joint), "the last log of %s", s.ID)
	}
	return c.servers
}

func isStep(log *raft.Log, phase core.Phase) bool {
	return bytes.HasPrefix(log.Extensions, append([]byte("tenet/1"), byte(phase)))
}

func writeRestored(c *cluster) []*server {
	leader, _ := c.found(3)
	c.write(leader, "old")
	require.NoError(c, leader.Restore(backup(500, "restored")))
	c.write(c.settle(), "tail")
	pass(settleTime)
	return c.servers
}

// writeSealed keeps the followers from storing the snapshot that ends a restore.
func writeSealed(c *cluster) []*server {
	leader, followers := c.found(3)
	c.write(leader, "old")
	for _, s := range followers {
		s.snapshots.failing.Store(true)
	}
	async(func() error { return leader.Restore(backup(500, "restored")) })
	pass(electionTimeout / 2)
	return followers
}

// writeRefused restores a backup that the FSM refuses, on a leader that cannot undo that.
func writeRefused(c *cluster) []*server {
	leader, _ := c.found(3)
	c.write(leader, "old")
	leader.snapshots.keepsOne.Store(true)
	require.ErrorContains(c, leader.Restore(backup(1, "corrupt")), "until Restore is called with a valid backup")
	pass(settleTime)
	require.NotZero(c, leader.number("TenetRefusedSnapshot"))
	return c.servers
}

// writeRepairing keeps a wiped voter from storing the logs that would end its repair.
func writeRepairing(c *cluster) []*server {
	leader, followers := c.found(3)
	c.write(leader, "before")
	wiped := followers[0]
	c.stop(wiped)
	wiped.wipe()
	wiped.store.refuses.Store(new(func(*raft.Log) bool { return true }))
	c.start(wiped)
	pass(settleTime)
	require.NotZero(c, wiped.number("TenetRepair"))
	return c.servers
}

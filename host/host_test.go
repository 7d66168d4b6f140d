package host_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/selftest/register"
	"github.com/tenet-go/tenet/machine"
)

// told is an application that keeps what it is told.
type told struct {
	replies chan machine.Result
	refused chan machine.Op
	shown   chan register.Entry
}

func newTold() *told {
	return &told{make(chan machine.Result, 100), make(chan machine.Op, 100), make(chan register.Entry, 100)}
}

func (a *told) Reply(_ machine.RequestID, r machine.Result) { a.replies <- r }
func (a *told) Refused(_ machine.RequestID, op machine.Op, _ machine.Machine) {
	a.refused <- op
}
func (a *told) Apply(c machine.Command)     { a.shown <- c.(register.Show).Entry }
func (a *told) Tell(machine.NodeID, []byte) {}
func (a *told) Stepped(machine.Machine)     {}

var peers = map[machine.NodeID]string{1: "node1:1", 2: "node2:1", 3: "node3:1"}

// config describes a node that needs no init, so that a test can run it without its peers.
func config(network *transporttest.Net, folder disk.Folder, id machine.NodeID) host.Config {
	c := host.Config{
		ID: id, Cluster: "test", Listen: peers[id], Peers: peers, SegmentBytes: 1 << 20,
		Folder: folder, Network: network.Host(fmt.Sprintf("node%d", id)),
	}
	c.SetCreation(private.Key{}, creation.Rule{Mode: creation.AtOnce})
	return c
}

func start(t *testing.T, c host.Config, group uint64) (*host.Host, *host.Group, *told) {
	t.Helper()
	h, err := host.Open(c)
	require.NoError(t, err)
	g, app := startGroup(t, h, group)
	return h, g, app
}

func startGroup(t *testing.T, h *host.Host, group uint64) (*host.Group, *told) {
	t.Helper()
	protocol := register.Protocol{Backups: []machine.NodeID{2, 3}}
	g, err := h.Recover(host.GroupConfig{ID: group, Protocol: protocol, Codec: register.Codec{}})
	require.NoError(t, err)
	app := newTold()
	require.NoError(t, g.Start(app))
	return g, app
}

// TestAnyMachine runs a protocol that the host does not know: a register that a
// primary writes to two backups. Two such registers run side by side.
func TestAnyMachine(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := transporttest.NewLocal(1)
		disks := map[machine.NodeID]*disktest.Disk{}
		hosts := map[machine.NodeID]*host.Host{}
		groups := map[machine.NodeID]*host.Group{}
		apps := map[machine.NodeID]*told{}
		for id := range peers {
			disks[id] = disktest.New(uint64(id))
			hosts[id], groups[id], apps[id] = start(t, config(network, disks[id].Folder(), id), 7)
		}
		second, secondApp := startGroup(t, hosts[1], 8)
		require.True(t, second.Request(1, register.Put{Value: 99}))
		for i := uint64(1); i <= 20; i++ {
			require.True(t, groups[1].Request(machine.RequestID(i), register.Put{Value: i}))
			require.Equal(t, register.Done{Version: i}, <-apps[1].replies)
		}
		require.Empty(t, secondApp.replies, "the backups do not run the second group")

		network.Crash("node1")
		disks[1].Crash()
		_ = hosts[1].Close() // what is left of the process: its disk is gone
		hosts[1], groups[1], apps[1] = start(t, config(network, disks[1].Folder(), 1), 7)
		// The primary sends its last entry again first, and refuses others meanwhile.
		for answered := false; !answered; {
			require.True(t, groups[1].Request(1, register.Put{Value: 21}))
			select {
			case r := <-apps[1].replies:
				require.Equal(t, register.Done{Version: 21}, r)
				answered = true
			case op := <-apps[1].refused:
				require.Equal(t, register.Put{Value: 21}, op)
				time.Sleep(time.Second) // virtual
			}
		}
		for _, h := range hosts {
			require.NoError(t, h.Close())
		}
		require.False(t, groups[1].Request(3, register.Put{Value: 22}), "it has stopped")
	})
}

// A backup answers the primary when it has the value on its disk, and not before.
func TestScenarioH17_EffectsWaitForTheDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network := transporttest.NewLocal(1)
		disks := map[machine.NodeID]*disktest.Disk{}
		groups := map[machine.NodeID]*host.Group{}
		apps := map[machine.NodeID]*told{}
		for id := range peers {
			disks[id] = disktest.New(uint64(id))
			var h *host.Host
			h, groups[id], apps[id] = start(t, config(network, disks[id].Folder(), id), 7)
			t.Cleanup(func() { require.NoError(t, h.Close()) })
		}
		time.Sleep(5 * time.Second) // virtual: all have met
		hangs := disks[2].Stall("log/*.wal")
		require.True(t, groups[1].Request(1, register.Put{Value: 1}))
		<-hangs
		time.Sleep(time.Second) // virtual, and less than the disk's patience
		require.Empty(t, apps[1].replies)
		disks[2].Resume()
		require.Equal(t, register.Done{Version: 1}, <-apps[1].replies)
	})
}

func TestScenarioH38_CloseDoesNotWaitForADiskThatHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := disktest.New(1)
		h, g, _ := start(t, config(transporttest.NewLocal(1), d.Folder(), 1), 7)
		time.Sleep(time.Second) // virtual: the next file of the log is prepared
		hangs := d.Stall("log/*.wal")
		require.True(t, g.Request(1, register.Put{Value: 1}))
		<-hangs
		require.Empty(t, h.Problems())
		time.Sleep(3 * time.Second) // virtual, and more than StallTimeout
		require.Len(t, h.Problems(), 1)
		require.Contains(t, h.Problems()[0], "check the disk")
		begin := time.Now()
		require.ErrorContains(t, h.Close(), "the disk has been stalled")
		require.Less(t, time.Since(begin), 5*time.Second)
		d.Resume() // what is left of the host ends
	})
}

func TestFoldersOfOthersAreRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network, d := transporttest.NewLocal(1), disktest.New(1)
		first := config(network, d.Folder(), 1)
		h, err := host.Open(first)
		require.NoError(t, err)
		_, err = host.Open(first)
		require.ErrorContains(t, err, "lock the data directory", "H20: another process has it")
		require.NoError(t, h.Close())

		for want, change := range map[string]func(*host.Config){
			`it belongs to node 1 of cluster "test", expected node 2`:              func(c *host.Config) { c.ID = 2 },
			`it belongs to node 1 of cluster "test", expected node 1 of "another"`: func(c *host.Config) { c.Cluster = "another" },
			`its cluster has the nodes [1 2 3], expected [1 2]`: func(c *host.Config) {
				c.Peers = map[machine.NodeID]string{1: "a:1", 2: "b:1"}
			},
		} {
			c := first
			change(&c)
			_, err := host.Open(c)
			require.ErrorIs(t, err, host.ErrIdentity)
			require.ErrorContains(t, err, want)
		}
		d.Damage("IDENTITY", 3)
		d.Damage("IDENTITY.copy", 3)
		_, err = host.Open(first)
		require.ErrorContains(t, err, "IDENTITY")
	})
}

// A node whose log is gone has forgotten what it promised.
func TestScenarioH05_ANodeWithoutItsLogDoesNotStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		network, d := transporttest.NewLocal(1), disktest.New(1)
		c := config(network, d.Folder(), 1)
		h, err := host.Open(c)
		require.NoError(t, err)
		require.NoError(t, h.Close())
		log, err := d.Folder().Sub("log")
		require.NoError(t, err)
		names, err := log.Names()
		require.NoError(t, err)
		for _, name := range names {
			require.NoError(t, log.Remove(name))
		}
		_, err = host.Open(c)
		require.ErrorContains(t, err, "the file is missing, like all other files of the log")
	})
}

func TestConfigListsAllThatIsWrong(t *testing.T) {
	_, err := host.Open(host.Config{StallTimeout: -1})
	require.ErrorContains(t, err, "ID is 0")
	require.ErrorContains(t, err, "Dir is not set")
	require.ErrorContains(t, err, "StallTimeout is -1ns")
}

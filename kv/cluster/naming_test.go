package cluster

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/kv/ring"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// fleet is a set of named nodes, which it knows by the numbers of their hosts. The
// founders are 1, 2 and 3, and all listen on one port.
type fleet struct {
	*world
	port int
	// zoneless starts nodes without a zone. Otherwise it is the name of the host.
	zoneless bool
}

// withFleet founds a store, and writes keys of all three kinds.
func withFleet(t *testing.T, change func(*Config), test func(*testing.T, *fleet)) {
	t.Helper()
	withFounders(t, change, func(t *testing.T, f *fleet) {
		f.converge()
		f.fill(1, 1)
		test(t, f)
	})
}

// withFounders runs a test as soon as the founders have started.
func withFounders(t *testing.T, change func(*Config), test func(*testing.T, *fleet)) {
	t.Helper()
	withHosts(t, change, func(t *testing.T, f *fleet) {
		f.launch(1, 2, 3)
		test(t, f)
	})
}

// withHosts runs a test before any node has started.
func withHosts(t *testing.T, change func(*Config), test func(*testing.T, *fleet)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		f := &fleet{world: &world{t: t, net: transporttest.NewLocal(1), change: change, disks: map[machine.NodeID]*disktest.Disk{}, nodes: map[machine.NodeID]*Store{}}, port: 7000}
		defer func() { f.kill(f.running()...) }()
		test(t, f)
	})
}

func (f *fleet) running() []machine.NodeID { return slices.Sorted(maps.Keys(f.nodes)) }

func (f *fleet) address(host machine.NodeID) string { return fmt.Sprintf("%s:%d", name(host), f.port) }

func (f *fleet) zone(host machine.NodeID) string {
	if f.zoneless {
		return ""
	}
	return name(host)
}

func (f *fleet) namedConfig(host machine.NodeID) Config {
	c := f.config(host)
	c.ID, c.Peers, c.Join, c.Listen, c.Zone = 0, nil, false, f.address(host), f.zone(host)
	c.Naming = replicated.Naming{Name: name(host), Founders: []string{name(1), name(2), name(3)}, Seeds: []string{f.address(1), f.address(2), f.address(3)}}
	return c
}

func (f *fleet) launch(hosts ...machine.NodeID) {
	var all sync.WaitGroup
	for _, host := range hosts {
		c := f.namedConfig(host)
		all.Go(func() {
			if s, err := Start(within(f.t, 2*time.Minute), c); assert.NoError(f.t, err) {
				f.mu.Lock()
				defer f.mu.Unlock()
				f.nodes[host] = s
			}
		})
	}
	all.Wait()
	require.False(f.t, f.t.Failed())
}

func (f *fleet) kill(hosts ...machine.NodeID) {
	for _, host := range hosts {
		f.crash(host)
		delete(f.nodes, host)
	}
}

func (f *fleet) stop(host machine.NodeID) {
	require.NoError(f.t, f.at(host).Shutdown(f.t.Context()))
	delete(f.nodes, host)
}

// restore replaces the founders' disks with a backup.
func (f *fleet) restore() {
	var backup bytes.Buffer
	_, err := f.at(1).Backup(within(f.t, time.Minute), &backup)
	require.NoError(f.t, err)
	f.kill(1, 2, 3)
	clear(f.disks)
	for id := machine.NodeID(1); id <= 3; id++ {
		_, err = Restore(f.config(id), bytes.NewReader(backup.Bytes()))
		require.NoError(f.t, err)
	}
}

// converge waits until exactly the running nodes are members, with their addresses and
// zones, and are ready.
func (f *fleet) converge() {
	f.t.Helper()
	var want []Member
	for host, s := range f.nodes {
		want = append(want, Member{s.id, f.address(host), f.zone(host)})
	}
	slices.SortFunc(want, func(a, b Member) int { return int(a.ID) - int(b.ID) })
	for host, s := range f.nodes {
		until(f.t, fmt.Sprintf("%s has the members %v", name(host), want), func() bool {
			got, _ := s.Members(within(f.t, time.Second))
			return slices.Equal(got, want) && s.plan().Members == nil && s.Ready(f.t.Context()) == nil
		})
	}
}

func TestNamedNodesFailWhileTheyJoinOrLeave(t *testing.T) {
	sample.Deep(t)
	withFleet(t, func(c *Config) { slowPaced(c); c.ReplaceDead = 20 * time.Second }, func(t *testing.T, f *fleet) {
		begun := func() bool { return f.at(1).plan().Members != nil }
		f.launch(4)
		until(t, "node 4 is joining", begun)
		f.kill(4)
		f.launch(5)
		f.converge()

		id := f.at(5).id
		f.kill(3) // which holds up the change
		_ = f.at(5).Shutdown(within(t, 12*time.Second))
		require.True(t, begun())
		f.launch(5)
		until(t, "node 5 stays", func() bool { p := f.at(1).plan(); return !p.removes(id) })
		f.converge()
		f.filled(5, 1)
	})
}

// As in seed 21 of the system named, only the static shards are left to change.
func TestAnAdmissionIsCompletedAfterItsRingChange(t *testing.T) {
	configure := func(c *Config) {
		slowPaced(c)
		c.Splits = []string{"b"}
	}
	withHosts(t, configure, func(t *testing.T, f *fleet) {
		f.zoneless = true
		f.launch(1, 2, 3)
		f.converge()
		// The roster does not admit a node without a name, so the test can do half of that.
		c := f.config(4)
		c.Peers = replicated.Peers{4: address(4)}
		for host, s := range f.nodes {
			c.Peers[s.id] = f.address(host)
		}
		joiner, err := Start(t.Context(), c)
		require.NoError(t, err)
		f.nodes[4] = joiner
		var p plan
		p.Members = []Member{{ID: f.at(1).id}, {ID: f.at(2).id}, {ID: f.at(3).id}, {ID: 4, Address: address(4)}}
		p.Ring = ringOf(p.Members)
		require.NoError(t, admit(within(t, time.Minute), f.at(1).first, p.Members))
		require.NoError(t, f.at(1).eventual.Change(within(t, time.Minute), p.Ring))

		f.kill(4)
		f.launch(4)
		f.converge()
	})
}

func TestNamesKeepARingThatOmitsANode(t *testing.T) {
	configure := func(c *Config) {
		slowPaced(c)
		c.Eventual.Nodes = []ring.Node{{ID: 1}, {ID: 2}}
	}
	withHosts(t, configure, func(t *testing.T, f *fleet) {
		f.zoneless = true
		for id := machine.NodeID(1); id <= firstNodes; id++ {
			f.start(id)
		}
		f.fill(1, 1)
		f.kill(1, 2, 3)
		f.launch(1, 2, 3)
		time.Sleep(30 * time.Second) // virtual, and longer than several surveys
		require.False(t, f.at(3).eventual.InRing())
	})
}

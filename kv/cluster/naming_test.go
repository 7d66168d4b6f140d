package cluster

import (
	"bytes"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/kv"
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
		f := &fleet{world: &world{t: t, net: transporttest.New(1), change: change, disks: map[machine.NodeID]*disktest.Disk{}, nodes: map[machine.NodeID]*Store{}}, port: 7000}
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
	c.Naming = replicated.Naming{Name: name(host), Founders: []string{name(1), name(2), name(3)}, Seeds: []string{f.address(1), f.address(2), f.address(3)}, Insecure: true}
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

func TestLifeOfANamedStore(t *testing.T) {
	for kind, factor := range map[string]int{"static": 0, "placed": 3} {
		t.Run(kind, func(t *testing.T) {
			if factor == 0 {
				sample.Deep(t)
			}
			withFleet(t, func(c *Config) { slowPaced(c); c.Splits, c.ReplicationFactor = []string{"b"}, factor }, func(t *testing.T, f *fleet) {
				f.launch(4, 5)
				f.converge()
				for _, host := range []machine.NodeID{5, 1} {
					id := f.at(host).id
					f.stop(host)
					f.launch(host)
					f.converge()
					require.Equal(t, host == 1, id == f.at(host).id, "only a founder stays a member")
				}
				f.stop(5)
				f.stop(4)
				f.converge()

				f.kill(2)
				delete(f.disks, 2)
				f.launch(2)
				f.converge()

				f.kill(1, 2, 3)
				f.port++
				f.launch(1, 2, 3)
				f.converge()
				f.filled(2, 1)
			})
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

// The founder has announced no version, so the log takes no plan, and each step of
// the roster executes its own change.
func TestAdmissionsDoNotDelayTheReplacementOfAFounder(t *testing.T) {
	withFounders(t, slowPaced, func(t *testing.T, f *fleet) {
		lost := f.at(3).id
		f.kill(3)
		delete(f.disks, 3)
		f.launch(4, 5)
		until(t, "an admission has begun", func() bool { return len(f.at(1).memberIDs()) > 3 })
		f.launch(3)
		began := time.Now()
		until(t, "the founder is replaced", func() bool { return !slices.Contains(f.at(1).memberIDs(), lost) })
		require.Less(t, time.Since(began), 30*time.Second)
		f.converge()
	})
}

// A founder has announced no version, so the log takes no plan that a leader could resume.
func TestAnInterruptedAdmissionIsCompleted(t *testing.T) {
	for kind, factor := range map[string]int{"static": 0, "placed": 3} {
		t.Run(kind, func(t *testing.T) {
			configure := func(c *Config) {
				slowPaced(c)
				c.Splits = []string{"b"}
				c.ReplicationFactor = factor
			}
			withHosts(t, configure, func(t *testing.T, f *fleet) {
				f.zoneless = true // a zone that the ring lacks would also cause another admission
				f.launch(1, 2, 3)
				// The others have met node 3, and forget its version when they restart.
				until(t, "the founders have met", func() bool {
					founders := f.at(1).memberIDs()
					return len(f.at(1).unreachable(founders)) == 0 && len(f.at(2).unreachable(founders)) == 0
				})
				f.kill(1, 2, 3)
				f.launch(1, 2, 4)
				until(t, "the admission has begun", func() bool { return len(f.at(1).memberIDs()) == 4 })
				time.Sleep(time.Minute) // virtual, and longer than a step of the roster
				require.Zero(t, f.at(1).plan().Serial, "the log has no plan")
				f.launch(3)
				until(t, "node 4 is in the ring", f.at(4).eventual.InRing)
				f.converge()
			})
		})
	}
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

func TestNamedNodesStayMembersWhileKeysNeedThem(t *testing.T) {
	withFleet(t, func(c *Config) { slowPaced(c); c.ReplaceDead, c.Eventual.WriteQuorum = 5*time.Second, 3 }, func(t *testing.T, f *fleet) {
		f.launch(4)
		f.converge()
		f.kill(4)
		until(t, "the refusal is reported", func() bool { return strings.Contains(f.problems(1)+f.problems(2)+f.problems(3), "stay members") })
		f.launch(4)
		f.converge()
		until(t, "all owners are back", func() bool { return f.problems(1) == "" })
		f.filled(1, 1)
	})
}

func TestTheKeysOfAKilledLeaverAreNotServedWithoutItsData(t *testing.T) {
	for outcome, then := range map[string]func(*testing.T, *fleet){
		"it returns": func(_ *testing.T, f *fleet) {
			f.launch(4)
			f.converge()
			f.filled(1, 1)
		},
		"an operator gives it up": func(t *testing.T, f *fleet) {
			require.NoError(t, f.at(1).Change(within(t, time.Minute), f.at(1).plan().Members...))
			require.Contains(t, f.problems(1)+f.problems(2)+f.problems(3), "partitions are lost")
		},
	} {
		t.Run(outcome, func(t *testing.T) {
			configure := func(c *Config) {
				slowPaced(c)
				c.Eventual.Replicas, c.Eventual.Partitions = 1, 32 // one copy, as with one founder
				c.Eventual.Interval = 2 * time.Second              // so copying begins at least 1 s after a ring change
			}
			withFleet(t, configure, func(t *testing.T, f *fleet) {
				f.launch(4)
				f.converge()
				leaver := f.at(4)
				go leaver.named.leave(t.Context())
				until(t, "the ring changes", func() bool { return !leaver.eventual.InRing() })
				f.kill(4)
				time.Sleep(50 * time.Second) // virtual, and longer than a salvage takes
				_, err := f.at(1).Weak(kv.Eventual).Keys(t.Context(), "")
				require.ErrorContains(t, err, "too few nodes responded")
				require.Contains(t, f.problems(1), "has stopped while leaving")
				then(t, f)
			})
		})
	}
}

func TestARestoredStoreStartsWithNames(t *testing.T) {
	withFleet(t, slowPaced, func(t *testing.T, f *fleet) {
		f.restore()
		f.port++
		f.launch(1, 2, 3, 4)
		f.converge()
		f.stop(4)
		f.launch(4) // which erases its data
		f.converge()
		f.filled(4, 1)
	})
}

func TestARestoreWaitsForAFullShardToSplit(t *testing.T) {
	withFleet(t, func(c *Config) { slowPaced(c); c.ReplicationFactor, c.ShardBytes = 3, 16<<10 }, func(t *testing.T, f *fleet) {
		ctx := within(t, time.Hour)
		require.NoError(t, f.at(1).Shards().Resize(ctx, kv.Limits{Total: 64 << 10, History: 16 << 10}))
		for i := range 24 {
			until(t, "a shard has room", func() bool {
				_, err := kv.In[string](f.at(1), "large/").Put(ctx, fmt.Sprint(i), strings.Repeat("x", 4<<10))
				return err == nil
			})
		}
		f.restore()
		f.launch(1, 2, 3)
		all, _, err := kv.In[string](f.at(2), "large/").All(ctx)
		require.NoError(t, err)
		require.Len(t, all, 24)
	})
}

//go:build extended

package cluster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
	"github.com/tenet-go/tenet/kv"
	causal "github.com/tenet-go/tenet/kv/causal/group"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

var weakLevels = []kv.Consistency{kv.Causal, kv.Eventual}

// alwaysWritable lets a partitioned node accept eventual writes too, also for keys that
// it does not own, and has the members remove it soon.
func alwaysWritable(c *Config) {
	slowPaced(c)
	c.ReplaceDead = 20 * time.Second
	c.Eventual.Sloppy, c.Eventual.ReadQuorum, c.Eventual.WriteQuorum = true, 1, 1
}

// withStrays runs a test in which some nodes have joined the founders, and are then
// partitioned from them. They still reach each other.
func withStrays(t *testing.T, change func(*Config), strays []machine.NodeID, test func(*testing.T, *fleet)) {
	t.Helper()
	withFleet(t, change, func(t *testing.T, f *fleet) {
		f.launch(strays...)
		f.converge()
		f.between(strays, f.net.Cut)
		time.Sleep(3 * time.Second) // virtual, until the founders are suspected
		test(t, f)
	})
}

// between changes the links between some hosts and the founders, in both directions.
func (f *fleet) between(hosts []machine.NodeID, change func(from, to string)) {
	for _, host := range hosts {
		for founder := machine.NodeID(1); founder <= firstNodes; founder++ {
			change(name(host), name(founder))
			change(name(founder), name(host))
		}
	}
}

// heal ends a partition, and drops the bytes that it has held up.
func (f *fleet) heal(hosts ...machine.NodeID) {
	f.between(hosts, f.net.Reset)
	f.between(hosts, f.net.Heal)
}

// awaitRemoval waits until the members have removed some nodes, and have dropped their
// queues for them. A digest in such a queue would fetch the writes without a hand-over.
func (f *fleet) awaitRemoval(hosts ...machine.NodeID) {
	f.t.Helper()
	for _, host := range hosts {
		id := f.at(host).id
		until(f.t, "the node is removed", func() bool {
			return !slices.Contains(f.at(1).memberIDs(), id) && f.at(1).plan().Members == nil
		})
	}
	time.Sleep(time.Minute) // virtual
}

// stopRemoved waits until nodes have learned of their removal.
func (f *fleet) stopRemoved(hosts ...machine.NodeID) {
	f.t.Helper()
	for _, host := range hosts {
		err := f.at(host).Wait(within(f.t, 5*time.Minute))
		require.ErrorIs(f.t, err, replicated.ErrRemoved)
		require.ErrorContains(f.t, err, "restart it on its data directory")
		delete(f.nodes, host)
	}
}

// restartRemoved does what a supervisor does when nodes learn of their removal.
func (f *fleet) restartRemoved(hosts ...machine.NodeID) {
	f.t.Helper()
	f.stopRemoved(hosts...)
	f.launch(hosts...)
}

// weakKeys is what the causal and the eventual keys under "w/" must be.
type weakKeys map[string][]string

// put writes keys of both weak kinds, enough for all partitions, and expects them.
func (want weakKeys) put(f *fleet, host machine.NodeID, prefix string) {
	f.t.Helper()
	for i := range 24 {
		key := fmt.Sprintf("w/%s/%d", prefix, i)
		f.writeWeak(host, kv.Write{Key: key, Value: prefix, Blind: true})
		want[key] = []string{prefix}
	}
}

func (f *fleet) writeWeak(host machine.NodeID, w kv.Write) {
	f.t.Helper()
	for _, level := range weakLevels {
		require.NoError(f.t, f.at(host).Weak(level).Write(within(f.t, 10*time.Second), w), level)
	}
}

// requireWeak checks that all nodes end as members, with exactly the expected keys.
// Only the hosts in aside have set files aside.
func (f *fleet) requireWeak(want weakKeys, aside ...machine.NodeID) {
	f.t.Helper()
	f.converge()
	time.Sleep(10 * time.Second) // virtual, for anti-entropy
	for _, host := range f.running() {
		for _, level := range weakLevels {
			ctx, got := within(f.t, time.Minute), weakKeys{}
			keys, err := f.at(host).Weak(level).Keys(ctx, "w/")
			require.NoError(f.t, err)
			for _, key := range keys {
				found, err := f.at(host).Weak(level).Read(ctx, key)
				require.NoError(f.t, err)
				got[key] = slices.Sorted(slices.Values(found.Values))
			}
			require.Equal(f.t, want, got, "%v keys at %s", level, name(host))
		}
		require.Empty(f.t, f.problems(host))
		require.Equal(f.t, slices.Contains(aside, host), f.hasSetAside(host), "files aside at %s", name(host))
	}
	strong, _, err := f.set(1, kv.Strong).All(within(f.t, time.Minute))
	require.NoError(f.t, err)
	require.Len(f.t, strong, 12)
}

// One of four nodes is partitioned for six minutes, and takes causal writes.
func TestAPartitionedNodeKeepsItsWritesAtTheDefaults(t *testing.T) {
	defaults := func(c *Config) { c.Splits = nil }
	withStrays(t, defaults, []machine.NodeID{4}, func(t *testing.T, f *fleet) {
		for i := range 60 {
			_, err := kv.In[int](f.at(4), "comments/", kv.Causal).Put(within(t, 3*time.Second), fmt.Sprint(i), i)
			require.NoError(t, err)
			time.Sleep(6 * time.Second) // virtual
		}
		require.Len(t, f.at(1).memberIDs(), 3)
		f.heal(4)
		f.restartRemoved(4)
		f.converge()
		for _, host := range f.running() {
			until(t, "all comments arrive", func() bool {
				all, _, err := kv.In[int](f.at(host), "comments/", kv.Causal).All(t.Context())
				return err == nil && len(all) == 60
			})
		}
	})
}

func TestARemovedNodeHandsOverItsWrites(t *testing.T) {
	// Node 4 is partitioned, and has made writes. Each story ends with its successor.
	for story, tell := range map[string]func(*testing.T, *fleet, weakKeys){
		"it runs throughout": func(_ *testing.T, f *fleet, _ weakKeys) {
			f.awaitRemoval(4)
			f.heal(4)
			f.restartRemoved(4)
		},
		"it restarts during the partition": func(_ *testing.T, f *fleet, want weakKeys) {
			f.awaitRemoval(4)
			f.kill(4)
			f.launch(4)
			time.Sleep(3 * time.Second) // virtual, until the founders are suspected
			want.put(f, 4, "after the restart")
			f.heal(4)
			f.restartRemoved(4)
		},
		"it is down until the partition ends": func(_ *testing.T, f *fleet, _ weakKeys) {
			f.awaitRemoval(4)
			f.kill(4)
			f.heal(4)
			f.launch(4)
		},
		"it gets another address": func(_ *testing.T, f *fleet, _ weakKeys) {
			f.awaitRemoval(4)
			f.heal(4)
			f.stopRemoved(4)
			f.disks[5] = f.disks[4]
			c := f.namedConfig(5)
			c.Naming.Name = name(4)
			s, err := Start(within(f.t, time.Minute), c)
			require.NoError(f.t, err)
			f.nodes[5] = s
		},
		"it loses power again and again during the hand-over": func(t *testing.T, f *fleet, _ weakKeys) {
			f.awaitRemoval(4)
			f.heal(4)
			f.stopRemoved(4)
			failures := 0
			for life := 2 * time.Millisecond; !f.startsWithin(4, life); life += 2 * time.Millisecond {
				failures++
			}
			require.Greater(t, failures, 5)
		},
		"an operator removes it": func(t *testing.T, f *fleet, _ weakKeys) {
			all, err := f.at(1).Members(within(t, time.Minute))
			require.NoError(t, err)
			stay := slices.DeleteFunc(all, func(m Member) bool { return m.ID == f.at(4).id })
			require.NoError(t, f.at(1).Change(within(t, 15*time.Second), stay...))
			f.awaitRemoval(4)
			f.heal(4)
			f.restartRemoved(4)
		},
		"its log of recent writes is too short": func(t *testing.T, f *fleet, _ weakKeys) {
			large := kv.Write{Key: "large", Value: strings.Repeat("x", 1<<20), Blind: true}
			for i := range 20 {
				large.Key = fmt.Sprint("large", i%3)
				require.NoError(t, f.at(4).Weak(kv.Causal).Write(within(t, time.Minute), large))
			}
			f.awaitRemoval(4)
			f.heal(4)
			f.restartRemoved(4)
		},
	} {
		t.Run(story, func(t *testing.T) {
			withStrays(t, alwaysWritable, []machine.NodeID{4}, func(t *testing.T, f *fleet) {
				want := weakKeys{}
				want.put(f, 4, "alone")
				tell(t, f, want)
				f.requireWeak(want)
			})
		})
	}
}

// Only the successor can take the place of the dead owner, which cannot show what it covers.
func TestAHandOverDoesNotWaitForADeadOwner(t *testing.T) {
	withStrays(t, alwaysWritable, []machine.NodeID{4}, func(t *testing.T, f *fleet) {
		want := weakKeys{}
		want.put(f, 4, "alone")
		f.awaitRemoval(4)
		f.kill(3)
		f.heal(4)
		f.restartRemoved(4)
		f.requireWeak(want, 4)
	})
}

// startsWithin starts a node, and cuts its power unless Start returns in time.
func (f *fleet) startsWithin(host machine.NodeID, life time.Duration) bool {
	ctx, cancel := context.WithCancel(f.t.Context())
	defer cancel()
	c := f.namedConfig(host)
	power := time.AfterFunc(life, func() {
		f.net.Crash(name(host))
		f.disks[host].Crash()
		cancel()
	})
	s, err := Start(ctx, c)
	if power.Stop() {
		require.NoError(f.t, err)
		f.nodes[host] = s
		return true
	}
	if err == nil {
		_ = s.Close(ctx) // its disk and network are gone
	}
	time.Sleep(time.Second) // virtual
	return false
}

func TestTwoRemovedNodesHandOverTheirWrites(t *testing.T) {
	for story, lost := range map[string]bool{"both return": false, "one is lost": true} {
		t.Run(story, func(t *testing.T) {
			withStrays(t, alwaysWritable, []machine.NodeID{4, 5}, func(t *testing.T, f *fleet) {
				want := weakKeys{}
				want.put(f, 4, "four")
				want.put(f, 5, "five")
				f.awaitRemoval(4, 5)
				if lost { // the other one has copies, as an owner or as hints
					f.kill(5)
					f.heal(4)
					f.restartRemoved(4)
				} else {
					f.heal(4, 5)
					f.restartRemoved(4, 5)
				}
				f.requireWeak(want)
			})
		})
	}
}

func TestAHandOverBringsNoOldValueBack(t *testing.T) {
	withFleet(t, alwaysWritable, func(t *testing.T, f *fleet) {
		f.launch(4)
		f.converge()
		want := weakKeys{}
		for _, fate := range []string{"replaced", "deleted", "deleted by the stray", "contended"} {
			want.put(f, 4, fate)
		}
		f.requireWeak(want)
		f.between([]machine.NodeID{4}, f.net.Cut)
		f.awaitRemoval(4)

		for key, values := range want {
			write := kv.Write{Key: key, Value: "members", Blind: true}
			switch values[0] {
			case "replaced":
				f.writeWeak(1, write)
				want[key] = []string{"members"}
			case "deleted":
				f.writeWeak(1, kv.Write{Key: key, Delete: true, Blind: true})
				delete(want, key)
			case "deleted by the stray":
				// It can delete only the values that it has.
				if found, _ := f.at(4).Weak(kv.Eventual).Read(t.Context(), key); found.Values != nil {
					f.writeWeak(4, kv.Write{Key: key, Delete: true, Blind: true})
					delete(want, key)
				}
			case "contended":
				f.writeWeak(1, write)
				write.Value = "stray"
				f.writeWeak(4, write)
				want[key] = []string{"members", "stray"}
			}
		}
		time.Sleep(time.Minute) // virtual, until the members have dropped their tombstones
		f.heal(4)
		f.restartRemoved(4)
		f.requireWeak(want, 4) // with these quorums, a deleted value looks like one that was given up
	})
}

func TestAHandOverReachesMembersThatTheNodeHasNeverMet(t *testing.T) {
	withStrays(t, alwaysWritable, []machine.NodeID{4}, func(t *testing.T, f *fleet) {
		want := weakKeys{}
		want.put(f, 4, "alone")
		f.awaitRemoval(4)
		f.kill(4)
		for _, founder := range []machine.NodeID{1, 2, 3} {
			f.kill(founder)
			delete(f.disks, founder)
			f.launch(founder)
			f.converge()
		}
		f.heal(4)
		f.launch(4)
		f.requireWeak(want)
	})
}

func TestARemovedNodeKeepsWhatNoMemberAcknowledges(t *testing.T) {
	withStrays(t, alwaysWritable, []machine.NodeID{4}, func(t *testing.T, f *fleet) {
		want := weakKeys{}
		want.put(f, 4, "alone")
		f.awaitRemoval(4)
		f.heal(4)
		f.stopRemoved(4)
		// The members have a leader, but do not respond about causal keys.
		for _, founder := range f.running() {
			f.at(founder).causal.Close()
		}
		failed := make(chan error, 1)
		c := f.namedConfig(4)
		go func() { failed <- failure(Start(within(t, time.Minute), c)) }()
		until(t, "a member reports it", func() bool { return strings.Contains(f.problems(1), `the removed node "node4"`) })
		require.ErrorContains(t, <-failed, "has not handed over its data")

		f.kill(1, 2, 3)
		f.launch(1, 2, 3, 4)
		f.requireWeak(want)
	})
}

// "I could not read it" is no acknowledgment.
func TestARemovedNodeKeepsALogThatItCannotRead(t *testing.T) {
	withStrays(t, alwaysWritable, []machine.NodeID{4}, func(t *testing.T, f *fleet) {
		weakKeys{}.put(f, 4, "alone")
		f.awaitRemoval(4)
		f.heal(4)
		f.stopRemoved(4)
		before, err := corrupt.Read(f.disks[4].Folder())
		require.NoError(t, err)
		var segments []string
		for path, content := range before {
			if strings.HasSuffix(path, ".wal") {
				segments = append(segments, path)
				clear(content[:len(content)/2])
			}
		}
		require.NotEmpty(t, segments)
		f.disks[4] = disktest.New(1)
		require.NoError(t, before.Write(f.disks[4].Folder()))

		err = failure(Start(within(t, time.Minute), f.namedConfig(4)))
		require.ErrorContains(t, err, "empty its data directory")
		after, err := corrupt.Read(f.disks[4].Folder())
		require.NoError(t, err)
		for _, path := range segments {
			require.Equal(t, before[path], after[path])
		}

		delete(f.disks, 4) // as the error says
		f.launch(4)
		f.converge()
	})
}

// A group that Config.data does not describe stands for a kind of data that is added later.
func TestARemovedNodeErasesNoUnknownGroup(t *testing.T) {
	withStrays(t, alwaysWritable, []machine.NodeID{4}, func(t *testing.T, f *fleet) {
		other, err := causal.Start(f.at(4).server.Host(), causal.Config{ID: eventualGroup + 1})
		require.NoError(t, err)
		require.NoError(t, other.Write(within(t, time.Second), kv.Write{Key: "only here"}))
		want := weakKeys{}
		want.put(f, 4, "alone")
		f.awaitRemoval(4)
		f.heal(4)
		f.restartRemoved(4)
		require.True(t, f.hasSetAside(4))

		f.converge()
		f.stop(4)
		f.requireWeak(want)
	})
}

func TestAGracefulLeaverErasesItsDataAtOnce(t *testing.T) {
	for kind, factor := range map[string]int{"static": 0, "placed": 3} {
		t.Run(kind, func(t *testing.T) {
			configure := func(c *Config) {
				alwaysWritable(c)
				c.Splits, c.ReplicationFactor = []string{"b", "c"}, factor
			}
			withFleet(t, configure, func(t *testing.T, f *fleet) {
				f.launch(4)
				f.converge()
				until(t, "node 4 has several shards", func() bool { return len(f.at(4).Status().Replicas) > 1 })
				want := weakKeys{}
				want.put(f, 4, "before leaving")
				f.stop(4)
				began := time.Now()
				f.launch(4)
				require.Less(t, time.Since(began), 2*time.Second) // virtual
				f.requireWeak(want)
			})
		})
	}
}

// The context of a read stands for all writes of its node in that partition. So the members
// know of writes that they do not have.
func TestAContextFromARemovedNodeDeletesNoOtherKey(t *testing.T) {
	withStrays(t, alwaysWritable, []machine.NodeID{4}, func(t *testing.T, f *fleet) {
		want := weakKeys{}
		want.put(f, 4, "alone")
		for i := range 16 {
			key := fmt.Sprint("moved", i)
			ctx := within(t, 10*time.Second)
			require.NoError(t, f.at(4).Weak(kv.Eventual).Write(ctx, kv.Write{Key: key, Value: "old"}))
			found, err := f.at(4).Weak(kv.Eventual).Read(ctx, key)
			require.NoError(t, err)
			require.NoError(t, f.at(1).Weak(kv.Eventual).Write(ctx, kv.Write{Key: key, Value: "new", Context: found.Context}))
		}
		f.awaitRemoval(4) // which is longer than a salvage takes
		f.heal(4)
		f.restartRemoved(4)
		f.requireWeak(want, 4) // nothing shows it why the owners lack the old values
		for i := range 16 {
			require.Equal(t, []string{"new"}, siblings(within(t, time.Minute), t, f.at(2), kv.Eventual, fmt.Sprint("moved", i)))
		}
	})
}

package cluster

import (
	"context"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

func TestAWriteThatIsInFlightAtTheFenceWaitsForTheOtherNodes(t *testing.T) {
	simulate(t, 1, func(c *Config) { small(c); c.Eventual.Replicas = 2 }, func(t *testing.T, w *world) {
		ctx, c := within(t, time.Minute), w.client(nil, 3)
		w.start(4)
		require.NoError(t, w.at(1).first.Add(ctx, replicated.Member{ID: 4, Address: address(4)}))
		w.net.Isolate(name(4))
		require.NoError(t, w.at(4).causal.Write(ctx, kv.Write{Key: "k"}))
		found, err := w.at(4).causal.Read(ctx, "k")
		require.NoError(t, err)
		written := make(chan error, 1)
		go func() { // it waits at node 3 for the write of node 4
			written <- c.Weak(kv.Causal).Write(within(t, 5*time.Second), kv.Write{Key: "k", Value: "late", Context: found.Context})
		}()
		time.Sleep(100 * time.Millisecond) // virtual
		require.NoError(t, w.at(1).eventual.Change(ctx, ringOf(members(1, 2))))
		w.net.Cut(name(3), name(1))
		w.net.Heal(name(3), name(4))
		w.net.Heal(name(4), name(3))
		require.ErrorIs(t, <-written, replicated.ErrUnknown)
		require.Equal(t, []string{"late"}, siblings(ctx, t, w.at(3), kv.Causal, "k"))
	})
}

func TestANodeWhoseDiskHangsIsRemoved(t *testing.T) {
	simulate(t, 1, func(c *Config) { small(c); c.Eventual.Replicas = 2 }, func(t *testing.T, w *world) {
		ctx := within(t, time.Minute)
		require.NoError(t, w.at(1).first.Transfer(ctx, 1))
		w.disks[3].Stall("*")
		require.NoError(t, w.at(1).Change(ctx, members(1, 2)...))
	})
}

func TestChangeOnARemovedNodeReportsTheRemoval(t *testing.T) {
	simulate(t, 1, func(c *Config) { small(c); c.Eventual.Replicas = 2 }, func(t *testing.T, w *world) {
		ctx := within(t, time.Minute)
		require.NoError(t, w.at(1).Change(ctx, members(1, 2)...))
		<-w.at(3).Done()
		require.ErrorContains(t, w.at(3).Err(), "the members have its writes")
		require.ErrorIs(t, w.at(3).Change(ctx, members(1, 2)...), replicated.ErrMembers)
		require.ErrorIs(t, w.at(3).Change(ctx, members(1, 2, 3)...), replicated.ErrRemoved)
	})
}

func TestANewNodeRefusesWritesUntilItIsAdded(t *testing.T) {
	configure := func(c *Config) {
		small(c)
		c.Eventual.Sloppy, c.Eventual.WriteQuorum = true, 1
	}
	simulate(t, 1, configure, func(t *testing.T, w *world) {
		ctx, levels := within(t, time.Minute), []kv.Consistency{kv.Causal, kv.Eventual}
		w.start(4)
		w.net.Isolate(name(4))
		until(t, "node 4 could write by itself", func() bool {
			status, err := w.at(4).eventual.Status(ctx)
			return err == nil && len(status.Suspects) == firstNodes
		})
		for _, level := range levels {
			require.ErrorIs(t, w.at(4).Weak(level).Write(ctx, kv.Write{Key: "k", Value: "early"}), replicated.ErrNotApplied)
		}
		require.Error(t, w.at(4).Ready(ctx))
		w.net.Rejoin(name(4))
		require.NoError(t, w.at(1).Change(ctx, members(1, 2, 3, 4)...))
		for _, level := range levels {
			require.NoError(t, w.at(4).Weak(level).Write(ctx, kv.Write{Key: "k", Value: "as a member"}))
			until(t, "the write arrives: "+level.String(), func() bool { return len(siblings(ctx, t, w.at(1), level, "k")) == 1 })
		}
	})
}

// Remote clients write to node 3 for as long as it lets them, while node 4
// replaces it. Node 3 is unreachable for less time than Change waits for it.
func TestRemovingANodeLosesNoRemoteWrite(t *testing.T) {
	for fault, inject := range map[string]func(*world){
		"partition": func(w *world) {
			w.start(4)
			w.net.Isolate(name(3))
			w.net.Heal("client", name(3))
			w.net.Heal(name(3), "client")
			time.AfterFunc(4*time.Second, func() { w.net.Rejoin(name(3)) })
		},
		"restart": func(w *world) {
			time.Sleep(time.Second) // Change has begun, and waits for node 4
			w.crash(3)
			w.start(3)
			w.start(4)
		},
	} {
		for _, level := range []kv.Consistency{kv.Causal, kv.Eventual} {
			if fault == "restart" && level == kv.Eventual {
				continue // node 3 forwards those to their owners
			}
			t.Run(fault+"/"+level.String(), func(t *testing.T) {
				simulate(t, 1, func(c *Config) {
					small(c)
					c.Eventual.Sloppy, c.Eventual.ReadQuorum, c.Eventual.WriteQuorum = true, 1, 1
				}, func(t *testing.T, w *world) {
					ctx, c := within(t, time.Minute), w.client(nil, 3)
					require.NoError(t, w.at(1).Shards().Nodes()[0].Transfer(ctx, 1))
					changed := make(chan error, 1)
					go func() { changed <- w.at(1).Change(ctx, members(1, 2, 4)...) }()
					inject(w)
					for _, id := range []machine.NodeID{1, 2, 4} {
						w.net.Delay(name(3), name(id), 150*time.Millisecond, 150*time.Millisecond)
					}
					var acknowledged []string
					var writer sync.WaitGroup
					writing, stop := context.WithCancel(ctx)
					writer.Go(func() {
						for i := 0; writing.Err() == nil; i++ {
							c.address.Store(&c.seeds[0])
							if key := strconv.Itoa(i); c.Weak(level).Write(writing, kv.Write{Key: key}) == nil {
								acknowledged = append(acknowledged, key)
							}
							time.Sleep(50 * time.Millisecond) // virtual
						}
					})
					err := <-changed
					w.crash(3)
					stop()
					writer.Wait()
					require.NoError(t, err)
					require.NotEmpty(t, acknowledged)
					time.Sleep(3 * time.Second) // virtual, for the others to converge
					keys, err := w.at(4).Weak(level).Keys(ctx, "")
					require.NoError(t, err)
					require.Subset(t, keys, acknowledged)
				})
			})
		}
	}
}

// Node 3 reports writes that only it has, and dies before it has sent them all.
func TestChangeEndsIfALeavingNodeDiesWhileItHandsOver(t *testing.T) {
	simulate(t, 1, func(c *Config) { small(c); c.Eventual.Replicas = 2 }, func(t *testing.T, w *world) {
		ctx := within(t, time.Minute)
		require.NoError(t, w.at(1).first.Transfer(ctx, 1))
		w.net.Isolate(name(3))
		time.Sleep(10 * time.Second) // virtual, until node 3 no longer pushes its writes
		for i := range 32 {
			require.NoError(t, w.at(3).causal.Write(ctx, kv.Write{Key: strconv.Itoa(i), Value: strings.Repeat("v", 64<<10)}))
		}
		changed := make(chan error, 1)
		go func() { changed <- w.at(1).Change(ctx, members(1, 2)...) }()
		time.Sleep(time.Second) // virtual
		w.net.Delay(name(3), name(1), 100*time.Millisecond, 100*time.Millisecond)
		w.net.Heal(name(1), name(3))
		w.net.Heal(name(3), name(1))
		until(t, "the first writes arrive", func() bool {
			keys, err := w.at(1).causal.Keys(ctx, "")
			require.NoError(t, err)
			return len(keys) > 0
		})
		time.Sleep(300 * time.Millisecond) // virtual, for node 3 to report its writes
		w.crash(3)
		require.NoError(t, <-changed)
	})
}

//go:build extended

package cluster

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
)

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

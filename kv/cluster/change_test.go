package cluster

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// TestChangeUnderFaults replaces all nodes in two changes, while a client writes.
// Old and new nodes crash and are cut off. Calls of Change are interrupted, and
// made again. A node that was removed loses its power for ever as soon as the last
// one has returned.
func TestChangeUnderFaults(t *testing.T) {
	for name, log := range map[string]replicated.Log{"raft": replicated.Raft, "multipaxos": replicated.MultiPaxos} {
		for seed := *first; seed < *first+*runs; seed++ {
			t.Run(fmt.Sprintf("%s/seed=%d", name, seed), func(t *testing.T) {
				simulate(t, seed, func(c *Config) {
					c.Log, c.ElectionTimeout, c.TxnTimeout, c.Eventual.Partitions = log, 200*time.Millisecond, 400*time.Millisecond, 8
				}, func(t *testing.T, w *world) {
					random, acknowledged := rand.New(rand.NewPCG(seed, 0)), map[kv.Consistency][]string{}
					for id := machine.NodeID(4); id <= 6; id++ {
						w.start(id)
					}
					w.changeUnderFaults(random, acknowledged, []machine.NodeID{1, 4, 5}, 2, 3)
					w.changeUnderFaults(random, acknowledged, []machine.NodeID{4, 5, 6}, 1)
					for _, c := range consistencies {
						require.NotEmpty(t, acknowledged[c], c)
						for id := machine.NodeID(4); id <= 6; id++ {
							all, _, err := kv.In[int](w.at(id), "", c).All(within(t, time.Minute))
							require.NoError(t, err, "%v at node %d", c, id)
							var keys []string
							for _, e := range all {
								keys = append(keys, e.Key)
							}
							require.Subset(t, keys, acknowledged[c], "%v at node %d", c, id)
						}
					}
				})
			})
		}
	}
}

// changeUnderFaults calls Change at the first node that stays, until it succeeds.
// It adds the keys that were written meanwhile to acknowledged.
func (w *world) changeUnderFaults(random *rand.Rand, acknowledged map[kv.Consistency][]string, stay []machine.NodeID, leave ...machine.NodeID) {
	at := stay[0]
	write := func(id machine.NodeID, i int, limit time.Duration) {
		for _, c := range consistencies {
			key := fmt.Sprintf("%c%d.%d.%d", 'a'+i%3, at, id, i)
			if _, err := kv.In[int](w.at(id), "", c).Put(within(w.t, limit), key, i); err == nil {
				acknowledged[c] = append(acknowledged[c], key)
			}
		}
	}
	write(leave[0], 0, time.Minute)
	var faulty, writing sync.WaitGroup
	healed, heal := context.WithCancel(w.t.Context())
	writing.Go(func() {
		for i := 0; healed.Err() == nil; i++ {
			write(at, i, 300*time.Millisecond)
			time.Sleep(100 * time.Millisecond) // virtual
		}
	})
	chance := rand.New(rand.NewPCG(random.Uint64(), 0))
	faulty.Go(func() {
		defer heal()
		for range faults / 2 {
			time.Sleep(time.Duration(chance.IntN(600)) * time.Millisecond) // virtual
			w.fault(chance, slices.Concat(leave, stay)...)
		}
	})
	for healed.Err() == nil {
		err := w.at(at).Change(within(w.t, time.Duration(1+random.IntN(500))*time.Millisecond), members(stay...)...)
		if errors.Is(err, replicated.ErrMembers) {
			w.t.Errorf("the change is refused: %v", err)
		}
		time.Sleep(time.Duration(1+random.IntN(100)) * time.Millisecond) // virtual
	}
	faulty.Wait()
	writing.Wait()
	require.NoError(w.t, w.at(at).Change(within(w.t, time.Minute), members(stay...)...))
	for _, id := range leave {
		w.crash(id)
	}
}

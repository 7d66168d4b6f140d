package named

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/replicated"
)

// keys is the workload of a kv/cluster with two shards.
type keys struct {
	w      *sim.World
	fleet  *fleet
	factor int
	sent   int
	// acknowledged has the highest result of each pair of counters. There are many,
	// because optimistic transactions on one pair would starve some clients.
	acknowledged [16]int
	// durable has the causal and eventual keys that were acknowledged after the
	// faults. Of the earlier ones, a lost volume may take some with it.
	durable []string
	earlier []earlierKey
}

// earlierKey was acknowledged amid the faults, by the node on a volume.
type earlierKey struct {
	name string
	disk *disktest.Disk
}

var weak = []kv.Consistency{kv.Causal, kv.Eventual}

func (k *keys) start(p *sim.Process, base replicated.Config) (*node, error) {
	c := cluster.Config{Config: base, Splits: []string{"m"}, ReplicationFactor: k.factor}
	c.Eventual.Partitions, c.Eventual.Heartbeat = 8, 300*time.Millisecond
	s, err := cluster.Start(p.Stopping, c)
	if err != nil {
		return nil, err
	}
	disk := p.Machine.Disk
	return &node{
		Node: s.Shards().Nodes()[0], wait: s.Wait,
		work:   func(ctx context.Context) error { return k.work(ctx, s, disk) },
		verify: func(ctx context.Context) error { return k.verify(ctx, s) },
	}, nil
}

func (k *keys) work(ctx context.Context, s *cluster.Store, disk *disktest.Disk) error {
	// This write comes first, because it also succeeds at a partitioned node.
	k.sent++
	key := strconv.Itoa(k.sent)
	if _, err := kv.In[bool](s, "", kv.Causal).Put(ctx, key, true); err != nil {
		return err
	}
	k.earlier = append(k.earlier, earlierKey{key, disk})

	if err := k.increment(ctx, s); err != nil {
		return err
	}
	_, err := k.put(ctx, s)
	return err
}

// increment checks that two counters in different shards are equal, and include
// all acknowledged increments.
func (k *keys) increment(ctx context.Context, s *cluster.Store) error {
	var counts [2]int
	pair := k.w.Rand().IntN(len(k.acknowledged))
	before := k.acknowledged[pair]
	err := s.Txn(ctx, func(t *kv.Txn) error {
		for i, prefix := range []string{"a", "z"} {
			e, err := kv.In[int](s, prefix).In(t).Update(ctx, strconv.Itoa(pair), func(n int) (int, error) { return n + 1, nil })
			if err != nil {
				return err
			}
			counts[i] = e.Value
		}
		return nil
	})
	if err != nil {
		return err
	}
	if counts[0] != counts[1] || counts[0] <= before {
		k.w.Failf(nothingIsLost, "an increment returns %v, after %d was acknowledged", counts, before)
	}
	k.acknowledged[pair] = max(k.acknowledged[pair], counts[0])
	return nil
}

// put writes a new key with both weak consistencies.
func (k *keys) put(ctx context.Context, s *cluster.Store) (key string, _ error) {
	k.sent++
	key = strconv.Itoa(k.sent)
	for _, level := range weak {
		if _, err := kv.In[bool](s, "", level).Put(ctx, key, true); err != nil {
			return "", err
		}
	}
	return key, nil
}

// verify fails until the node has no problem and reads all durable keys. It then
// adds one.
func (k *keys) verify(ctx context.Context, s *cluster.Store) error {
	if h := s.Health(ctx); len(h.Problems) > 0 {
		return fmt.Errorf("it reports %q", h.Problems)
	}
	for _, level := range weak {
		for _, key := range k.durable {
			if _, err := kv.In[bool](s, "", level).Get(ctx, key); err != nil {
				return fmt.Errorf("%v: %w", level, err)
			}
		}
	}
	if err := k.verifyEarlier(ctx, s); err != nil {
		return err
	}
	key, err := k.put(ctx, s)
	if err != nil {
		return err
	}
	k.durable = append(k.durable, key)
	return k.increment(ctx, s)
}

// verifyEarlier reads the causal keys whose volumes are still in use. It does not
// matter whether their nodes have been removed in between.
func (k *keys) verifyEarlier(ctx context.Context, s *cluster.Store) error {
	for _, key := range k.earlier {
		kept := func(p *pod) bool { return p.stays() && p.disk == key.disk && !p.rolledBack }
		if k.fleet.find(kept) == nil {
			continue
		}
		if _, err := kv.In[bool](s, "", kv.Causal).Get(ctx, key.name); err != nil {
			return fmt.Errorf("the volume that has acknowledged the causal key %s is intact: %w", key.name, err)
		}
	}
	return nil
}

//go:build extended

package pinning_test

import (
	"bytes"
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet"
	counters "github.com/tenet-go/tenet/counter/named/group"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/replicated"
)

func startStore(ctx context.Context, c tenet.Config) (tenet.Service, error) {
	config := cluster.Config{Config: c}
	config.Eventual.Partitions = 1
	return cluster.Start(ctx, config)
}

func dialStore(level kv.Consistency) func(*world, []string, transport.Network) (client, error) {
	return func(w *world, addresses []string, network transport.Network) (client, error) {
		store, err := cluster.Dial(w.soon(), addresses, replicated.ClientConfig{Network: network})
		if err != nil {
			return client{}, err
		}
		w.t.Cleanup(func() { _ = store.Close(w.t.Context()) }) // the context has ended
		return clientOf(kv.In[string](store, "", level)), nil
	}
}

func startCounters(ctx context.Context, c tenet.Config) (tenet.Service, error) {
	return tenet.StartCounters(ctx, c, counters.Config{})
}

func dialCounters(w *world, addresses []string, network transport.Network) (client, error) {
	c, err := counters.NewClient(counters.ClientConfig{Addresses: addresses, Network: network})
	if err != nil {
		return client{}, err
	}
	w.t.Cleanup(func() { require.NoError(w.t, c.Close()) })
	return client{
		add: func(ctx context.Context, key string) error {
			_, err := c.Add(ctx, counters.Key{Name: key}, 1)
			return err
		},
		has: func(ctx context.Context, key string) bool {
			value, err := c.Value(ctx, counters.Key{Name: key})
			return err == nil && value > 0
		},
	}, nil
}

// A staging copy of a store is a restore under another name, here at one of production's addresses.
func TestAStoreIsRestoredUnderAnotherName(t *testing.T) {
	simulate(t, service{start: startStore, dial: dialStore(kv.Strong)}, func(t *testing.T, w *world) {
		w.found("p0", "p1", "p2")
		c := w.connect("p0", "p1", "p2")
		var backup bytes.Buffer
		_, err := w.running["p0"].(*cluster.Store).Backup(w.soon(), &backup)
		require.NoError(t, err)
		w.stop("p2")

		config := w.config(0, disktest.New(1), []string{"p2"})
		config.Cluster = "staging"
		_, err = cluster.Restore(cluster.Config{Config: config}, &backup)
		require.NoError(t, err)
		staging, err := startStore(w.soon(), config)
		require.NoError(t, err)
		w.running["p2"] = staging

		w.requireWritesTo(c, "second", "p0", "p1")
		copied := clientOf(kv.In[string](staging.(*cluster.Store), ""))
		require.True(t, copied.has(w.soon(), "first"))
		require.False(t, copied.has(w.soon(), "second"))
	})
}

//go:build extended

package released

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/cluster"
)

func TestAReleasedStoreLowersItsFactor(t *testing.T) {
	sample.Deep(t)
	forEach(t, "cluster-", func(e *env) {
		transcript := e.open()
		var stores []*cluster.Store
		e.start = func(e *env) service {
			for _, id := range peers.IDs() {
				s := must(cluster.Start(e.ctx(), cluster.Config{Config: e.config(id), Splits: []string{"m"}, ReplicationFactor: 2}))
				e.stops, stores = append(e.stops, func() error { return s.Close(e.ctx()) }), append(stores, s)
			}
			return service{}
		}
		e.run(func(service) {
			time.Sleep(30 * time.Second) // virtual
			entries, _, err := kv.In[string](stores[2], "").All(e.ctx())
			require.NoError(e, err)
			e.out.Reset()
			for _, entry := range entries {
				e.printf("strong %s=%s revision %d", entry.Key, entry.Value, entry.Revision)
			}
			require.Len(e, entries, 6)
			require.Contains(e, transcript, e.out.String())
			copies := 0
			for _, s := range stores {
				for _, r := range s.Shards().Replicas() {
					copies += r.Keys
				}
			}
			require.Equal(e, 2*len(entries), copies)
		})
	})
}

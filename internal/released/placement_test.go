package released

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/cluster"
)

func TestAReleasedStoreLowersItsFactor(t *testing.T) {
	for _, f := range fixtures {
		if !strings.HasPrefix(f.name, "cluster-") {
			continue
		}
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				e := newEnv(t, f)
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
					require.NoError(t, err)
					e.out.Reset()
					for _, entry := range entries {
						e.printf("strong %s=%s revision %d", entry.Key, entry.Value, entry.Revision)
					}
					require.Len(t, entries, 6)
					require.Contains(t, transcript, e.out.String())
					copies := 0
					for _, s := range stores {
						for _, r := range s.Shards().Replicas() {
							copies += r.Keys
						}
					}
					require.Equal(t, 2*len(entries), copies)
				})
			})
		})
	}
}

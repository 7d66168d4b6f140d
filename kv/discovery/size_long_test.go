//go:build extended

package discovery_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/discovery"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

func TestARemoteFollowerReportsAPrefixAboveTheRealLimit(t *testing.T) {
	// The only node begins with its keys, which spares the log their size.
	state := kv.NewState()
	value := strings.Repeat("v", 1<<20)
	for i := range replicated.MaxResult/len(value) + 1 {
		large := kv.Txn{Then: []kv.Op{kv.Put(fmt.Sprint("api/large/", i), value)}}
		state.Apply(0, kv.Command{Do: &large}.Encode())
	}
	config := replicatedtest.Config{Nodes: 1, App: func() rsm.StateMachine { return client.NewServiceOf(state) }}
	replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) {
		ctx, store := within(t, time.Minute), client.New(c.Dial())
		put(t, store, "api/small/a", "1")
		_, err := pull(t, discovery.Follow[int](ctx, store, "api/"))()
		require.ErrorIs(t, err, kv.ErrTooLarge)
		require.ErrorContains(t, err, sizeRemedy)

		values, err := pull(t, discovery.Follow[int](ctx, store, "api/small/"))()
		require.NoError(t, err)
		require.Equal(t, map[string]int{"a": 1}, values)
	})
}

//go:build extended

package client

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// countingQueries is a service that counts its queries.
type countingQueries struct {
	*Service
	queries atomic.Int64
}

func (c *countingQueries) Query(question string) string {
	c.queries.Add(1)
	return c.Service.Query(question)
}

func TestARemoteReadAboveTheLimitFailsOnce(t *testing.T) {
	// The only node begins with its keys, which spares the log their size.
	state := kv.NewState()
	value := strings.Repeat("v", 1<<20)
	for i := range replicated.MaxResult/len(value) + 1 {
		put := kv.Txn{Then: []kv.Op{kv.Put(fmt.Sprint(i), value)}}
		state.Apply(0, kv.Command{Do: &put}.Encode())
	}
	config := replicatedtest.Config{Nodes: 1, App: func() rsm.StateMachine { return &countingQueries{Service: NewServiceOf(state)} }}
	replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) {
		store, all := New(c.Dial()), kv.Get(kv.Prefix(""))
		_, err := store.Get(limited(t, time.Minute), all, 0)
		require.ErrorIs(t, err, replicated.ErrResultTooLarge)
		require.ErrorContains(t, err, fmt.Sprint("the limit is ", replicated.MaxResult))
		require.EqualValues(t, 1, c.App(1).(*countingQueries).queries.Load())

		all.Limit = 2
		page, err := store.Get(limited(t, time.Minute), all, 0)
		require.NoError(t, err)
		require.Len(t, page.Results[0].Pairs, 2)
	})
}

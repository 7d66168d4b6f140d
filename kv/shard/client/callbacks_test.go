package client

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

// TestCallbacks backs the comment of Store.Txn. Each function fails in
// its second run, where a transaction has claimed its keys.
func TestCallbacks(t *testing.T) {
	type call func(*Store, context.Context, func(*kv.Txn) error) error
	put := func(ctx context.Context, s *Store) error {
		return s.Txn(ctx, func(txn *kv.Txn) error { return add(ctx, txn, 1, "a", "z") })
	}
	// conflict makes the first run fail, and calls trap in the second.
	conflict := func(ctx context.Context, c *cluster, call call, trap func()) error {
		runs := 0
		return call(c.stores[1], ctx, func(txn *kv.Txn) error {
			runs++
			if _, err := number(ctx, txn, "a"); err != nil {
				return err
			}
			if runs > 1 {
				trap()
			} else if err := put(ctx, c.stores[2]); err != nil {
				return err
			}
			_, err := number(ctx, txn, "z")
			return err
		})
	}
	for name, call := range map[string]call{"Txn": (*Store).Txn, "View": (*Store).View} {
		t.Run(name+" panics", func(t *testing.T) {
			run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
				assert.PanicsWithValue(t, "boom", func() { _ = conflict(ctx, c, call, func() { panic("boom") }) })
				c.stores[1].chores.Wait(nil)
				require.NoError(t, put(ctx, c.stores[1]))
			})
		})
		t.Run(name+" blocks", func(t *testing.T) {
			run(t, nil, func(ctx context.Context, t *testing.T, c *cluster) {
				entered, released := make(chan struct{}), make(chan struct{})
				returned := make(chan error, 1)
				go func() {
					returned <- conflict(limited(t, 10*time.Second), c, call, func() {
						close(entered)
						<-released
					})
				}()
				<-entered
				// The claims of a transaction end with its context. A view has none.
				assert.Equal(t, name == "Txn", put(limited(t, 5*time.Second), c.stores[2]) != nil)
				require.NoError(t, put(ctx, c.stores[2]))
				require.NoError(t, c.stores[1].Close(ctx))
				assert.Empty(t, returned)
				close(released)
				t.Log("the released call returns:", <-returned)
			})
		})
	}
}

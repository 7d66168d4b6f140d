package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"time"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/replicated"
)

func init() {
	roles["kv"] = kvNode
	roles["kv-client"] = kvClient
	roles["embedded-kv"] = embeddedKVNode
	roles["embedded-kv-client"] = kvClient
}

func kvNode(ctx context.Context) {
	node := must(tenet.StartKV(ctx, parseNode()))
	handleKey(node)
	handleStatus(node.Node())
	serve()
	exitOn(tenet.Wait(ctx, node))
}

// embeddedKV logs each snapshot that it restores, as tenet-kv does.
type embeddedKV struct{ *client.Service }

func (s embeddedKV) Restore(r io.Reader) error {
	defer log.Print("loaded the snapshot")
	return s.Service.Restore(r)
}

func embeddedKVNode(ctx context.Context) {
	config := parseNode()
	config.SnapshotBytes = 1 << 20
	app := embeddedKV{client.NewService()}
	node := must(replicated.Start(ctx, app, config))
	handleKey(client.New(app.At(node)))
	handleStatus(node)
	serve()
	exitOn(node.Wait(ctx))
}

func kvClient(ctx context.Context) {
	store := client.New(replicated.NewClient(parseClient()))
	handleKey(store)
	handleLeasedKeys(ctx, store)
	serve()
	<-ctx.Done()
}

// handleKey serves one key as the test's register.
func handleKey(store kv.Source) {
	const key = "key"
	keys := kv.In[string](store, "register/")
	handle("/read", func(ctx context.Context, _ string) (string, error) {
		entry, err := keys.Get(ctx, key)
		if errors.Is(err, kv.ErrNotFound) {
			return "", nil
		}
		return entry.Value, err
	})
	handle("/write", func(ctx context.Context, value string) (string, error) {
		revision, err := keys.Put(ctx, key, value)
		return fmt.Sprint(revision), err
	})
	handle("/writes", func(ctx context.Context, _ string) (string, error) {
		last, err := keys.Get(ctx, key)
		if err != nil {
			return "", err
		}
		values := map[uint64]string{}
		for entry, err := range keys.Watch(ctx, 2) { // an empty store has revision 1
			if err != nil {
				return "", err
			}
			values[entry.Revision] = entry.Value
			if entry.Revision >= last.Revision {
				break
			}
		}
		return toJSON(values)
	})
}

type lessor interface {
	kv.Source
	Lease(context.Context, time.Duration) (*client.Lease, error)
}

// handleLeasedKeys serves claims that are keys with a lease.
func handleLeasedKeys(lifetime context.Context, store lessor) {
	keys := kv.In[bool](store, "leased/")
	claim := func(ctx context.Context, name string) (context.Context, error) {
		lease, err := store.Lease(lifetime, claimTTL)
		if err != nil {
			return nil, err
		}
		_, err = keys.WithLease(lease.ID()).Put(ctx, name, true)
		return lease.Context(), err
	}
	exists := func(ctx context.Context, name string) (bool, error) {
		_, err := keys.Get(ctx, name)
		if errors.Is(err, kv.ErrNotFound) {
			return false, nil
		}
		return true, err
	}
	handleClaims(claim, exists)
}

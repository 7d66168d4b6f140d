package client_test

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/replicated"
)

// deposit adds to an account once for each ID, although other clients change the account
// too. After any error, even another process may call it again with the same ID.
func deposit(ctx context.Context, store kv.Store, id string, amount int) error {
	marker := "payments/" + id
	for {
		// A key that does not exist has the value 0 and the revision 0.
		account, err := kv.In[int](store, "accounts/").Get(ctx, "ann")
		if err != nil && !errors.Is(err, kv.ErrNotFound) {
			return err
		}
		answer, err := store.Txn(ctx, kv.Txn{
			If:   []kv.Condition{kv.Missing(marker), kv.Unchanged("accounts/ann", account.Revision)},
			Then: []kv.Op{kv.Put("accounts/ann", strconv.Itoa(account.Value+amount)), kv.Put(marker, "")},
			Else: []kv.Op{kv.Get(kv.Span{Key: marker})},
		})
		if err != nil {
			return err
		}
		if answer.Outcome == kv.Done {
			return nil
		}
		if answer.Results[0].Count > 0 {
			return nil // an earlier attempt has succeeded
		}
		// Another client has changed the account since the read.
	}
}

// Two clients make the same 20 deposits at once, in opposite orders. Each counts once.
func Example_marker() {
	if err := depositTwice(context.Background()); err != nil {
		fmt.Println(err)
	}
	// Output: ann has 200
}

func depositTwice(ctx context.Context) error {
	config := replicated.Config{
		ID: 1, Peers: replicated.Peers{1: "one:7000"}, Folder: disktest.New(1).Folder(), Network: transporttest.NewLocal(1).Host("one"),
	}
	service := client.NewService()
	node, err := replicated.Start(ctx, service, config)
	if err != nil {
		return err
	}
	defer func() { _ = node.Close(ctx) }()
	store := client.New(service.At(node))

	const deposits = 20
	done := make(chan error)
	for _, step := range []int{1, deposits - 1} {
		go func() {
			var err error
			for i := 0; i < deposits && err == nil; i++ {
				err = deposit(ctx, store, strconv.Itoa(i*step%deposits), 10)
			}
			done <- err
		}()
	}
	if err := errors.Join(<-done, <-done); err != nil {
		return err
	}
	account, err := kv.In[int](store, "accounts/").Get(ctx, "ann")
	if err != nil {
		return err
	}
	fmt.Println("ann has", account.Value)
	return nil
}

package client_test

import (
	"context"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/replicated"
)

type User struct{ Name, Mail string }

// A cluster of one node, on a simulated disk. With Dir instead of Folder and
// Network, the same code runs on a real one.
func Example() {
	if err := run(context.Background()); err != nil {
		fmt.Println(err)
	}
	// Output:
	// revision 3: ann has the mail ann@example.org
	// a second ann: true
	// paid: true
	// ann was put
	// ann was put
	// ann was deleted
}

func run(ctx context.Context) error {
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

	users := kv.In[User](store, "users/")
	first, err := users.Create(ctx, "ann", User{Name: "Ann"})
	if err != nil {
		return err
	}
	ann, err := users.Update(ctx, "ann", func(u User) (User, error) {
		u.Mail = "ann@example.org"
		return u, nil
	})
	if err != nil {
		return err
	}
	fmt.Printf("revision %d: %s has the mail %s\n", ann.Revision, ann.Key, ann.Value.Mail)
	_, err = users.Create(ctx, "ann", User{Name: "Another Ann"})
	fmt.Println("a second ann:", errors.Is(err, kv.ErrChanged))
	if _, err := users.Delete(ctx, "ann"); err != nil {
		return err
	}
	result, err := store.Txn(ctx, kv.Txn{
		If:   []kv.Condition{kv.Missing("payments/8")},
		Then: []kv.Op{kv.Put("accounts/ann", "90"), kv.Put("payments/8", "10")},
		Else: []kv.Op{kv.Get(kv.Prefix("accounts/"))},
	})
	if err != nil {
		return err
	}
	fmt.Println("paid:", result.Outcome == kv.Done)
	for e, err := range users.Watch(ctx, first) {
		switch {
		case err != nil:
			return err
		case e.Deleted:
			fmt.Println(e.Key, "was deleted")
			return nil
		}
		fmt.Println(e.Key, "was put")
	}
	return nil
}

package client_test

import (
	"context"
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/replicated"
)

// A cluster of one node, on a simulated disk. With Dir instead of Folder and
// Network, the same code runs on a real one.
func Example() {
	if err := run(context.Background()); err != nil {
		fmt.Println(err)
	}
	// Output:
	// first: <nil>
	// second: <nil>
	// late write rejected: true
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
	locks, err := client.New(service.At(node), client.Config{})
	if err != nil {
		return err
	}

	var guard lock.Guard // protects the resource
	write := func(context.Context) error { return nil }
	var tokens []lock.Token
	for _, holder := range []string{"first:", "second:"} {
		held, err := locks.Lock(ctx, "orders/42")
		if err != nil {
			return err
		}
		err = held.Run(ctx, func(ctx context.Context) error { // unlocks at its end
			return guard.DoContext(ctx, held.Token(), write)
		})
		fmt.Println(holder, err)
		tokens = append(tokens, held.Token())
	}
	err = guard.DoContext(ctx, tokens[0], write)
	fmt.Println("late write rejected:", errors.Is(err, lock.ErrOldToken))
	return nil
}

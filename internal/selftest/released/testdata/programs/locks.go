package main

import (
	"context"
	"fmt"
	"sync"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/replicated"
)

func init() {
	roles["locks"] = locksNode
	roles["locks-client"] = locksClient
}

func locksNode(ctx context.Context) {
	node := must(tenet.StartLocks(ctx, parseNode(), client.Config{TTL: claimTTL}))
	handleMutex(node.Locks)
	handleStatus(node.Node())
	serve()
	exitOn(tenet.Wait(ctx, node))
}

func locksClient(ctx context.Context) {
	locks := must(client.New(replicated.NewClient(parseClient()), client.Config{TTL: claimTTL}))
	handleMutex(locks)
	claim := func(ctx context.Context, name string) (context.Context, error) {
		held, err := locks.Lock(ctx, name)
		if err != nil {
			return nil, err
		}
		return held.Context(), nil
	}
	exists := func(ctx context.Context, name string) (bool, error) {
		holding, err := locks.Who(ctx, name)
		return len(holding.Holders) > 0, err
	}
	handleClaims(claim, exists)
	serve()
	<-ctx.Done()
}

// handleMutex serves the lock for which all clients compete.
func handleMutex(locks *client.Locks) {
	var grants sync.Map // by fencing token
	handle("/lock", func(ctx context.Context, _ string) (string, error) {
		held, err := locks.Lock(ctx, "mutex")
		if err != nil {
			return "", err
		}
		token := held.Token().String()
		grants.Store(token, held)
		return token, nil
	})
	handle("/unlock", func(ctx context.Context, token string) (string, error) {
		held, found := grants.LoadAndDelete(token)
		if !found {
			return "", fmt.Errorf("this process was not granted the token %s", token)
		}
		return "", held.(*client.Held).Unlock(ctx)
	})
}

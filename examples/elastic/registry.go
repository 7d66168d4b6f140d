package main

import (
	"context"
	"log/slog"
	"path/filepath"
	"slices"

	"github.com/tenet-go/tenet"
	lock "github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/machine"
)

// runRegistry runs one node of the key-value store, which has the registrations and
// the scalers' samples, and one of the lock service, which elects a scaler.
func runRegistry(ctx context.Context, c config) error {
	id := machine.NodeID(slices.Index(c.Stores, c.Address) + 1)
	// Both services prefer node 1 as their leader, so that one kill hits both.
	var priority uint
	if id == 1 {
		priority = 1
	}
	node := func(service string, addresses []string) tenet.Config {
		return tenet.Config{
			ID:       id,
			Peers:    tenet.Peers{1: addresses[0], 2: addresses[1], 3: addresses[2]},
			Dir:      filepath.Join(c.Dir, c.Name, service),
			Logger:   slog.New(slog.DiscardHandler),
			Priority: priority,
		}
	}
	store, err := tenet.StartKV(ctx, node("store", c.Stores))
	if err != nil {
		return err
	}
	locks, err := tenet.StartLocks(ctx, node("locks", c.Locks), lock.Config{})
	if err != nil {
		return err
	}
	select {
	case <-store.Done():
		return store.Err()
	case <-locks.Done():
		return locks.Err()
	}
}

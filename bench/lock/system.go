package bench

import (
	"context"
	"time"
)

// nodes is how many nodes a service has.
const nodes = 3

// ttl is how long a lock lives without a word from its holder.
const ttl = 10 * time.Second

// service is one of the systems that are compared, with its nodes in this process.
type service interface {
	// client returns a client like one in a process of its own.
	client(ctx context.Context) (locker, error)
	Close() error
}

// locker takes locks.
type locker interface {
	// lock waits for a lock, and returns a function that releases it.
	lock(ctx context.Context, name string) (unlock func() error, err error)
	Close() error
}

// systems are the systems in the order of the tables.
var systems = []struct {
	name  string
	start func(ctx context.Context, dir string) (service, error)
}{{"tenet", startTenet}, {"etcd", startEtcd}, {"redsync", startRedsync}}

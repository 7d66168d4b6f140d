package lookup

import (
	"context"
	"errors"
	"maps"
	"net"
	"net/netip"
	"sync"
	"time"
)

const (
	// Timeout limits one lookup. It outlasts six tries at a silent name server,
	// which a resolver makes if it has five search domains.
	Timeout = 35 * time.Second

	// A result is kept if its lookup has taken minSlow or more: for twice that
	// time, and at most maxAge. So while DNS is healthy, each call sees the
	// current addresses.
	minSlow = 100 * time.Millisecond
	maxAge  = 10 * time.Second
	// maxKept bounds the results that are kept.
	maxKept = 1024
)

// A query is one lookup of a name. It is canceled when its last holder has ended.
type query struct {
	name   string
	cancel context.CancelFunc

	// addresses and err are valid once done is closed.
	done      chan struct{}
	addresses []net.IPAddr
	err       error

	// mu guards these. holders has the function that stops watching each context.
	holders map[context.Context]func() bool
	expires time.Time
}

// The queries are shared by the whole process, as the resolver is.
var (
	mu      sync.Mutex
	running = map[string]*query{}
	kept    = map[string]*query{}
)

// resolve is replaced by tests.
var resolve = func(ctx context.Context, name string) ([]net.IPAddr, error) {
	return net.DefaultResolver.LookupIPAddr(ctx, name)
}

// Host is net.LookupHost with a shared lookup. It returns when ctx ends.
func Host(ctx context.Context, name string) ([]string, error) {
	if !isName(name) {
		return net.DefaultResolver.LookupHost(ctx, name) // which sends no request
	}
	addresses, err := addressesOf(ctx, name)
	var hosts []string
	for _, address := range addresses {
		hosts = append(hosts, address.String())
	}
	return hosts, err
}

// Resolver has [Host] as a method, in the place of net.DefaultResolver.
type Resolver struct{}

// LookupHost calls [Host].
func (Resolver) LookupHost(ctx context.Context, name string) ([]string, error) {
	return Host(ctx, name)
}

// Start begins to look up the name in a host:port, and does not wait. The lookup
// ends with ctx, unless [Keep] or another caller holds it. ctx must come from
// package context.
func Start(ctx context.Context, address string) {
	if name, _, err := net.SplitHostPort(address); err == nil && isName(name) {
		join(ctx, name)
	}
}

func isName(host string) bool {
	_, err := netip.ParseAddr(host)
	return host != "" && err != nil
}

// addressesOf returns a slice that the caller must not modify.
func addressesOf(ctx context.Context, name string) ([]net.IPAddr, error) {
	ctx, cancel := context.WithCancel(ctx) // it holds the query for this call
	defer cancel()
	attempt := attemptOf(ctx)
	q := attempt.finished(name)
	if q == nil {
		q = join(ctx, name)
	}
	defer attempt.record(q, time.Now())

	select {
	case <-q.done:
		if ctx.Err() == nil { // or else ctx may have canceled the query
			return q.addresses, q.err
		}
	case <-ctx.Done():
	}
	err := ctx.Err()
	if errors.Is(err, context.DeadlineExceeded) {
		return nil, &net.DNSError{UnwrapErr: err, Err: "i/o timeout", Name: name, IsTimeout: true, IsTemporary: true}
	}
	return nil, &net.DNSError{UnwrapErr: err, Err: "operation was canceled", Name: name}
}

// join returns the kept or running query for a name, or starts one.
func join(ctx context.Context, name string) *query {
	mu.Lock()
	defer mu.Unlock()
	if q := kept[name]; q != nil && time.Now().Before(q.expires) {
		return q
	}
	q := running[name]
	if q == nil {
		q = &query{name: name, done: make(chan struct{}), holders: map[context.Context]func() bool{}}
		var limited context.Context
		limited, q.cancel = context.WithTimeout(context.WithoutCancel(ctx), Timeout)
		running[name] = q
		go q.run(limited)
	}
	q.hold(ctx)
	for _, owner := range ownersOf(ctx) {
		q.hold(owner)
	}
	return q
}

// hold keeps a running query alive until ctx ends. mu is held.
func (q *query) hold(ctx context.Context) {
	if q.holders[ctx] != nil {
		return
	}
	q.holders[ctx] = context.AfterFunc(ctx, func() {
		mu.Lock()
		defer mu.Unlock()
		delete(q.holders, ctx)
		if len(q.holders) == 0 && running[q.name] == q {
			delete(running, q.name) // so that no later caller gets the cancellation
			q.cancel()
		}
	})
}

func (q *query) run(ctx context.Context) {
	defer close(q.done)
	defer q.cancel()
	began := time.Now()
	q.addresses, q.err = resolve(ctx, q.name)
	now := time.Now()

	mu.Lock()
	defer mu.Unlock()
	for _, stop := range q.holders {
		stop()
	}
	clear(q.holders)
	if running[q.name] != q {
		return // it was canceled
	}
	delete(running, q.name)
	maps.DeleteFunc(kept, func(_ string, old *query) bool { return !now.Before(old.expires) })
	// A failure is not kept: the name may be that of a node that is starting.
	if took := now.Sub(began); q.err == nil && took >= minSlow && len(kept) < maxKept {
		q.expires = now.Add(min(2*took, maxAge))
		kept[q.name] = q
	}
}

type ownersKey struct{}

// Keep returns a context whose lookups go on after it has ended, until owner
// ends. owner must come from package context.
func Keep(ctx, owner context.Context) context.Context {
	return context.WithValue(ctx, ownersKey{}, append([]context.Context{owner}, ownersOf(ctx)...))
}

func ownersOf(ctx context.Context) []context.Context {
	owners, _ := ctx.Value(ownersKey{}).([]context.Context)
	return owners
}

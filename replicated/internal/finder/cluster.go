package finder

import (
	"context"
	"time"

	"github.com/tenet-go/tenet/internal/pinning"
	"github.com/tenet-go/tenet/replicated/internal/lifecycle"
)

// This file has the rules by which a client reports that another cluster has taken
// the place of its own. Package pinning refuses the nodes of that cluster.

// restoredTimeout is how long a client that has met another cluster keeps
// looking for its own.
const restoredTimeout = 10 * time.Second

// ErrReplaced is replicated.ErrReplaced.
var ErrReplaced error = replacedError{}

type replacedError struct{}

func (replacedError) Error() string {
	return "the cluster was restored, recovered or created again after this client connected: call Dial again"
}

func (replacedError) Unwrap() error { return lifecycle.ErrClosed }

// maybeReplacedError matches ErrReplaced, but not ErrClosed. It rests on the
// silence of some addresses, so it must not end a caller's retries for good.
type maybeReplacedError struct{}

func (maybeReplacedError) Error() string {
	return "only nodes of another cluster respond: " +
		"if that has replaced this client's cluster, call Dial again"
}

func (maybeReplacedError) Is(target error) bool { return target == ErrReplaced }

// errOtherOrigin is the rejection by one node. It is not ErrReplaced, because
// the client's cluster may still run at other addresses.
var errOtherOrigin = pinning.ErrOtherOrigin

// knownCluster is what a client knows about the cluster that it calls.
type knownCluster struct {
	ctx context.Context
	end context.CancelCauseFunc
}

func newKnownCluster(client context.Context) knownCluster {
	ctx, end := context.WithCancelCause(client)
	return knownCluster{ctx: ctx, end: end}
}

// SameCluster returns a context that ends with the client, or with the cause
// ErrReplaced when its cluster was replaced.
func (f *Finder) SameCluster() context.Context {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.cluster.ctx
}

// forgetCluster ends the context of SameCluster, and begins another. mu is held.
func (f *Finder) forgetCluster() {
	f.cluster.end(ErrReplaced)
	f.cluster = newKnownCluster(f.ctx)
}

// noteReplaced records that the client's cluster responds nowhere, and another has its place.
func (f *Finder) noteReplaced() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.forgetCluster()
}

// checkOrigin returns errOtherOrigin unless a node's data have the origin of the
// first node. Other nodes do not know the client's session, or have given its ID to
// another client.
func (f *Finder) checkOrigin(origin string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.origin == nil {
		f.origin = &origin
	}
	if *f.origin != origin {
		return errOtherOrigin
	}
	return nil
}

// foundRestored records that a search has met a node of another cluster. It returns
// an error that matches ErrReplaced if the search should end.
func (f *Finder) foundRestored(allRefuse bool) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.restoredAt.IsZero() {
		f.restoredAt = f.rt.Now()
	}
	if allRefuse {
		f.forgetCluster()
		return ErrReplaced
	}
	// A restored cluster may have fewer nodes, so the client cannot wait until all
	// addresses refuse it.
	if f.rt.Since(f.restoredAt) >= restoredTimeout {
		f.forgetCluster()
		return maybeReplacedError{}
	}
	return nil
}

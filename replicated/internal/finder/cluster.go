package finder

import (
	"context"
	"maps"
	"time"

	"github.com/tenet-go/tenet/internal/pinning"
	"github.com/tenet-go/tenet/replicated/internal/lifecycle"
	"github.com/tenet-go/tenet/replicated/internal/message"
)

// This file has the rules by which a client notices that another cluster has
// taken the place of its own. A restored cluster has another origin, which is
// in every hello. A cluster that was founded again on empty disks has the same
// origin, but other data directories. Package pinning decides whether the client
// follows that one.

// restoredTimeout is how long a client that has met a restored cluster keeps
// looking for its own.
const restoredTimeout = 10 * time.Second

// ErrReplaced is replicated.ErrReplaced.
var ErrReplaced error = replacedError{}

type replacedError struct{}

func (replacedError) Error() string {
	return "the cluster was restored, recovered or founded again after this client connected: call Dial again"
}

func (replacedError) Unwrap() error { return lifecycle.ErrClosed }

// maybeReplacedError matches ErrReplaced, but not ErrClosed. It rests on the
// silence of some addresses, so it must not end a caller's retries for good.
type maybeReplacedError struct{}

func (maybeReplacedError) Error() string {
	return "only nodes of a restored or recovered cluster respond: " +
		"if that has replaced this client's cluster, call Dial again"
}

func (maybeReplacedError) Is(target error) bool { return target == ErrReplaced }

// errOtherOrigin is the rejection by one node. It is not ErrReplaced, because
// the client's cluster may still run at other addresses.
var errOtherOrigin = pinning.ErrOtherOrigin

// knownCluster is what a client knows about the cluster that it calls.
type knownCluster struct {
	founders message.Founders
	ctx      context.Context
	end      context.CancelCauseFunc
}

func newKnownCluster(client context.Context) knownCluster {
	ctx, end := context.WithCancelCause(client)
	return knownCluster{founders: message.Founders{}, ctx: ctx, end: end}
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

// noticeMove forgets the cluster if a dial has followed another one.
func (f *Finder) noticeMove() {
	if f.config.Moves == nil {
		return
	}
	moves := f.config.Moves()
	f.mu.Lock()
	defer f.mu.Unlock()
	if moves > f.moves {
		f.moves = moves
		f.book.version = 0 // the new cluster counts its memberships from the start
		f.forgetCluster()
	}
}

// learnFounders compares the founders that a node reports with the known ones. Package
// pinning learns only from a dial. If the client's last dial was before the founders had
// met, only these reports show that the cluster was founded again.
func (f *Finder) learnFounders(reported message.Founders) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if differentClusters(f.cluster.founders, reported) {
		f.forgetCluster()
	}
	maps.Copy(f.cluster.founders, reported)
}

// differentClusters reports whether some founder has another data directory in the
// two lists, and none has the same.
func differentClusters(a, b message.Founders) bool {
	differs := false
	for id, directory := range a {
		other, listed := b[id]
		if !listed {
			continue // a node that only one list has is no evidence
		}
		if other == directory {
			return false
		}
		differs = true
	}
	return differs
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

// foundRestored records that a search has met a node of another origin. It returns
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

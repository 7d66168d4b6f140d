package tenet

import (
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// The errors that the services share. They wrap a cause, so use errors.Is.
var (
	// ErrNotApplied means that the call had no effect and will have none. A retry
	// is safe, but is useless if the cause is permanent, such as kv.ErrChanged.
	ErrNotApplied = machine.ErrNotApplied
	// ErrUnknown means that the call may have taken effect, or may do so later.
	// In general, a read that does not show the call is no proof that it has
	// failed. Retry it only if it is idempotent, or if you have settled its outcome
	// as the service's documentation says. A counter has no way to do that.
	ErrUnknown = machine.ErrUnknown
	// ErrClosed means that the service was shut down. It matches the ErrClosed of
	// every service's package.
	ErrClosed = replicated.ErrClosed
	// ErrOverloaded means that admission control rejected the call
	// because it would have missed its deadline. Retry with backoff.
	ErrOverloaded = replicated.ErrOverloaded
	// ErrLogFull means that a write was refused for lack of disk space or file
	// descriptors. It has had no effect. Writes resume when the shortage ends.
	ErrLogFull = replicated.ErrLogFull
	// ErrNotFinal means that a value was refused because release 7 could not read it, and
	// the cluster's upgrade is not final. See [replicated.Finalize].
	ErrNotFinal = replicated.ErrNotFinal
	// ErrNoCluster means that the node is empty, and has waited in vain for its cluster: see [Init].
	ErrNoCluster = replicated.ErrNoCluster
)

package replicated

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Errors for use with errors.Is. Every error from Do matches either
// ErrNotApplied or ErrUnknown, and wraps its cause, such as a context error.
var (
	// ErrNotApplied means that the command has had no effect and never will. It
	// is safe to retry.
	ErrNotApplied = rsm.ErrNotApplied
	// ErrUnknown means that the command may have taken effect, or may still do
	// so. Read the affected state before you retry.
	ErrUnknown = rsm.ErrUnknown
	// ErrClosed means that the node or client was closed. With errors.Is, it
	// matches the ErrClosed of every other Tenet service.
	ErrClosed = outcome.Closed("replicated: closed")
	// ErrReplaced means that a client's cluster was restored or recovered after the
	// client connected. Close the client, and call Dial again. If all addresses have
	// refused the client, the error also matches ErrClosed. Otherwise some are
	// silent, and the client's own cluster may return. See [Client.SameCluster].
	ErrReplaced error = replacedError{}
)

type replacedError struct{}

func (replacedError) Error() string {
	return "the cluster was restored, recovered or founded again after this client connected: call Dial again"
}

func (replacedError) Unwrap() error { return ErrClosed }

// maybeReplacedError matches ErrReplaced, but not ErrClosed. It rests on the
// silence of some addresses, so it must not end a caller's retries for good.
type maybeReplacedError struct{}

func (maybeReplacedError) Error() string {
	return "only nodes of a restored or recovered cluster respond: if that has replaced this client's cluster, call Dial again"
}

func (maybeReplacedError) Is(target error) bool { return target == ErrReplaced }

// Membership errors, for use with errors.Is.
var (
	// ErrMembers means that a membership change or leadership transfer is
	// invalid. Do not retry it.
	ErrMembers = replog.ErrMembers
	// ErrRemoved means that the node is no longer a member.
	ErrRemoved = errors.New("removed from the cluster")
	// ErrWitness means that a witness, which stores no data, received a read.
	ErrWitness = errors.New("replicated: this node is a witness and has no data: use another node")

	errFixed = errors.New("this log does not support membership changes")
)

func (n *Node) removed() error {
	return fmt.Errorf("replicated: node %d was %w; to reuse this machine, join with an empty data directory and a new node ID", n.config.ID, ErrRemoved)
}

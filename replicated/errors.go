package replicated

import (
	"github.com/tenet-go/tenet/replicated/internal/finder"
	"github.com/tenet-go/tenet/replicated/internal/lifecycle"
	"github.com/tenet-go/tenet/replicated/internal/membership"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/view"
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
	// so. Read the affected state before you retry, with [Node.Read] or [Client.Query]
	// of the same node or client: the command cannot be applied after that read. Or
	// pass the error to [Await].
	ErrUnknown = rsm.ErrUnknown
	// ErrResultTooLarge means that the result of a command or a query exceeds
	// [MaxResult] or [MaxForwardedResult]. Do not retry. A command was applied, and
	// its error also matches ErrUnknown.
	ErrResultTooLarge = proposal.ErrResultTooLarge
	// ErrClosed means that the node or client was closed. With errors.Is, it
	// matches the ErrClosed of every other Tenet service.
	ErrClosed = lifecycle.ErrClosed
	// ErrReplaced means that a client's cluster was restored or recovered after the
	// client connected. Close the client, and call Dial again. If all addresses have
	// refused the client, the error also matches ErrClosed. Otherwise some are
	// silent, and the client's own cluster may return. See [Client.SameCluster].
	ErrReplaced = finder.ErrReplaced
)

// Membership errors, for use with errors.Is.
var (
	// ErrMembers means that a membership change or leadership transfer is
	// invalid. Do not retry it.
	ErrMembers = replog.ErrMembers
	// ErrRemoved means that the node is no longer a member.
	ErrRemoved = view.ErrRemoved
	// ErrWitness means that a witness, which stores no data, received a read.
	ErrWitness = view.ErrWitness

	errFixed = membership.ErrFixed
)

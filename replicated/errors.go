package replicated

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// The errors of Do, for errors.Is: each is either ErrNotApplied or ErrUnknown.
// They wrap errors of a context too.
var (
	// ErrNotApplied means that the command has had no effect and will have
	// none: it may be sent again.
	ErrNotApplied = rsm.ErrNotApplied
	// ErrUnknown means that the command may have taken effect, or may still do
	// so. Do has tried until its context ended. Read what the command would
	// have changed before you send it again.
	ErrUnknown = rsm.ErrUnknown
	// ErrClosed means that the node or client was closed. errors.Is finds it in
	// the ErrClosed of every other service, and the other way round.
	ErrClosed = outcome.Closed("replicated: closed")
)

// The errors that are about members, for errors.Is.
var (
	// ErrMembers means that a change of the members or of the leader cannot be
	// made. It is of no use to ask again.
	ErrMembers = replog.ErrMembers
	// ErrRemoved means that the node is no longer a member.
	ErrRemoved = errors.New("removed from the cluster")
	// ErrWitness means that a witness was asked for data.
	ErrWitness = errors.New("replicated: this node is a witness and has no data: ask another node")

	errFixed = errors.New("the members of this log cannot change")
)

func (n *Node) removed() error {
	return fmt.Errorf("replicated: node %d was %w. To use this machine again, let it join with an empty folder and a new number", n.config.ID, ErrRemoved)
}

// gaveUp returns the error of a command. known is what was known about the
// command when the context or the node ended.
func gaveUp(known rsm.Outcome, cause error) error {
	if known.Kind != rsm.Unknown && known.Kind != rsm.Expired {
		return fmt.Errorf("replicated: %w; it has had no effect", outcome.NotApplied(cause))
	}
	return fmt.Errorf("replicated: %w; it may have taken effect, or may yet", outcome.Unknown(cause))
}

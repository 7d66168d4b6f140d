package bft

import (
	"fmt"

	"github.com/tenet-go/tenet/machine"
)

// Checkpoint is a position in the log: a committed block, and the number of
// blocks up to and including it.
type Checkpoint struct {
	Height uint64
	Ref
}

// The operations. Each gets a [Result] without waiting for other nodes.
type (
	// Submit queues a command, unless it is queued already. The queue does not
	// survive a restart.
	Submit struct{ Command string }
	// Compact truncates the log up to a checkpoint, for which the application
	// has a durable snapshot that it can prove to other nodes. If the checkpoint
	// is beyond the log, the node trusts it, skips to it, and emits [Restore].
	// Compact is also a record.
	Compact struct{ Checkpoint }
)

// Result is the response to an operation.
type Result uint8

// The results. Only Accepted has an effect.
const (
	// Accepted means that the command is queued, or that the log durably starts
	// at or after the checkpoint.
	Accepted Result = iota
	// Busy means that the queue has reached Config.MaxQueueBytes.
	Busy
	// TooLarge means that the command exceeds Config.MaxBlockBytes.
	TooLarge
	// Mismatch means that the checkpoint contradicts the log.
	Mismatch
)

// The commands to the application.
type (
	// Commit delivers the next block of the log. The application must not
	// modify Commands.
	Commit struct {
		Checkpoint
		Commands []string
	}
	// Restore tells the application to load the snapshot of a checkpoint. It
	// follows a restart with a truncated log, and a Compact beyond the log.
	Restore struct{ Checkpoint }
	// Behind reports that Peer claims to have truncated blocks that this node
	// lacks. The claim is not verified, and repeats with each Status.
	Behind struct{ Peer machine.NodeID }
	// Equivocation is two conflicting votes, which prove that their signer is
	// faulty. A node stores the first proof against each signer as a record, and
	// reports it again after a restart.
	Equivocation struct{ First, Second Vote }
)

// Verify reports whether e proves that e.First.Signer is faulty.
func (e Equivocation) Verify(keys Keys) bool {
	return e.First.Conflicts(e.Second) &&
		keys.Verify(e.First.Statement, e.First.Signature) && keys.Verify(e.Second.Statement, e.Second.Signature)
}

// The timers. Safety does not depend on them.
type (
	// ViewTimer makes the node nullify its view. It runs for Config.Timeout,
	// doubled Backoff times.
	ViewTimer struct{ Backoff uint8 }
	// RetransmitTimer makes the node repeat what may have been lost.
	RetransmitTimer struct{}
)

func (c Checkpoint) String() string    { return fmt.Sprintf("%v at height %d", c.Ref, c.Height) }
func (s Submit) String() string        { return fmt.Sprintf("submit %q", s.Command) }
func (c Compact) String() string       { return "compact to " + c.Checkpoint.String() }
func (c Commit) String() string        { return fmt.Sprintf("commit %q in %v", c.Commands, c.Checkpoint) }
func (r Restore) String() string       { return "restore " + r.Checkpoint.String() }
func (b Behind) String() string        { return fmt.Sprintf("behind node %d", b.Peer) }
func (e Equivocation) String() string  { return fmt.Sprintf("equivocation: %v, %v", e.First, e.Second) }
func (t ViewTimer) String() string     { return fmt.Sprintf("view timer, backoff %d", t.Backoff) }
func (RetransmitTimer) String() string { return "retransmit timer" }

func (r Result) String() string {
	if r > Mismatch {
		return fmt.Sprintf("result %d", uint8(r))
	}
	return [...]string{"accepted", "queue is full", "command is too large", "checkpoint contradicts the log"}[r]
}

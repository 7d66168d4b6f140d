package replicated

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"runtime/debug"

	"github.com/tenet-go/tenet/rsm"
)

// PanicError reports a panic in the application's Apply. The node stops, and
// Node.Err and Node.Wait return this error. If Config.Logger is nil, the error
// is logged to slog.Default().
type PanicError struct {
	// Group is the application's group ID, and Index is the log index passed to
	// Apply. For an rsm.Batcher, it is the first index of the batch.
	Group, Index uint64
	// Value is the argument of panic, and Stack the stack trace at the panic.
	Value any
	Stack string
}

func (e *PanicError) Error() string {
	return fmt.Sprintf("replicated: Apply panicked at log index %d of group %d: %v; the node has stopped, and applies this command again at each start: "+
		"see \"A panic in Apply\" in docs/build/replicated.md\n%s", e.Index, e.Group, e.Value, e.Stack)
}

// panicked reports a panic that was just recovered. The applier's lock is held.
func (n *Node) panicked(index uint64, value any) error {
	err := &PanicError{Group: n.number, Index: index, Value: value, Stack: string(debug.Stack())}
	return n.abort(err, fmt.Errorf("replicated: Apply panicked at log index %d, so the node has stopped", index))
}

// failed reports an error of the application. The applier's lock is held.
func (n *Node) failed(err error) error {
	err = fmt.Errorf("replicated: group %d has stopped, so that its state does not diverge: %w; "+
		"remove the cause and restart the node, which repeats the work", n.number, err)
	return n.abort(err, err)
}

// abort returns err, and makes reads fail with brief.
func (n *Node) abort(err, brief error) error {
	n.rt.Lock(&n.applier.restoring)
	n.poison(brief)
	n.applier.restoring.Unlock()
	if !n.config.Logger.Enabled(context.Background(), slog.LevelError) {
		slog.Error("the node has stopped", "node", n.config.ID, "error", err) // Err may never be called
	}
	return err
}

// poison makes reads and snapshots fail, because the application is in a state
// that no log leads to. The applier's lock and restoring are held.
func (n *Node) poison(why error) {
	n.applier.broken = why
	n.applier.replica, _ = rsm.NewReplica(poisoned{why}, DefaultLimits) // these limits are valid
}

// poisoned is an application whose snapshots cannot be written.
type poisoned struct{ why error }

func (poisoned) Apply(uint64, string) string        { return "" }
func (p poisoned) Snapshot() io.WriterTo            { return p }
func (p poisoned) Restore(io.Reader) error          { return p.why }
func (p poisoned) WriteTo(io.Writer) (int64, error) { return 0, p.why }

package replicated

import (
	"context"
	"fmt"
	"log/slog"
	"runtime/debug"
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

// Panicked reports a panic that was just recovered.
func (n applierOwner) Panicked(index uint64, value any) error {
	return n.report(&PanicError{Group: n.number, Index: index, Value: value, Stack: string(debug.Stack())})
}

// Failed reports an error of the application.
func (n applierOwner) Failed(err error) error {
	return n.report(fmt.Errorf("replicated: group %d has stopped, so that its state does not diverge: %w; "+
		"remove the cause and restart the node, which repeats the work", n.number, err))
}

func (n applierOwner) report(err error) error {
	if !n.config.Logger.Enabled(context.Background(), slog.LevelError) {
		slog.Error("the node has stopped", "node", n.config.ID, "error", err) // Err may never be called
	}
	return err
}

package shared

import (
	"bytes"
	"fmt"
	"io"

	"github.com/tenet-go/tenet/internal/typedresult"
	"github.com/tenet-go/tenet/internal/undecoded"
	"github.com/tenet-go/tenet/rsm"
)

// Releases up to 7 have recorded the same hash for a command that Typed could not decode,
// and for one to which the application itself has responded "?". So does a node until its
// upgrade is final. The first kind must have no effect, and the second must have one. Only
// a call of Apply tells them apart, so that call must be undone if it was the wrong thing.

// origin is what the doubtful commands so far have shown about the application.
type origin uint8

const (
	originUnknown origin = iota
	// ownResult means that the application itself returns undecoded.Result.
	ownResult
	// fromTyped means that Typed does, and that the state then stays as it is.
	fromTyped
)

// applyDoubtful applies a command whose first result was undecoded.Result, and undoes
// that if Typed can decode it now. It needs a snapshot, so it avoids a second one if it can.
func (t *Table) applyDoubtful(app rsm.StateMachine, index uint64, command string) string {
	switch t.origin {
	case ownResult:
		return app.Apply(index, command)
	case fromTyped:
		return undecoded.Because(skippedBefore)
	}
	before, err := snapshotOf(app)
	result := app.Apply(index, command)
	_, isComplaint := undecoded.Complaint(result)
	switch {
	case result == undecoded.Result:
		t.origin = ownResult
	case err != nil:
		// If the command has taken effect, the check of its result stops the node.
	case isComplaint:
		// The application may change its state outside Typed, for example to count commands.
		if after, err := snapshotOf(app); err == nil && bytes.Equal(before, after) {
			t.origin = fromTyped
		}
	case typedresult.IsDecoded(result):
		if err := app.Restore(bytes.NewReader(before)); err != nil {
			panic(fmt.Errorf("cannot undo a command that an earlier build could not decode, because Restore fails: %w", err))
		}
		t.origin = fromTyped
		return undecoded.Because(skippedBefore)
	}
	return result
}

func snapshotOf(app rsm.StateMachine) ([]byte, error) {
	view := app.Snapshot()
	if closer, ok := view.(io.Closer); ok {
		defer func() { _ = closer.Close() }() // the bytes are complete or not, whatever it returns
	}
	var b bytes.Buffer
	_, err := view.WriteTo(&b)
	return b.Bytes(), err
}

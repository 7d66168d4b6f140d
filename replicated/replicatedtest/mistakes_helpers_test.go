//go:build extended

package replicatedtest_test

import (
	"io"
	"strings"

	"github.com/tenet-go/tenet/rsm"
)

// fixed is an application whose state never changes.
type fixed string

func newFixed(state string) func() rsm.StateMachine {
	return func() rsm.StateMachine { return fixed(state) }
}

func (fixed) Apply(uint64, string) string { return "" }

func (f fixed) Snapshot() io.WriterTo { return strings.NewReader(string(f)) }

func (fixed) Restore(r io.Reader) error {
	_, err := io.Copy(io.Discard, r)
	return err
}

package cluster

import (
	"io"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

func FuzzNodes(f *testing.F) {
	replicatedtest.Fuzz(f, replicatedtest.Simulation[*register]{
		App:     func() *register { return new(register) },
		Command: func(r *rand.Rand) string { return strings.Repeat(string('a'+r.Int32N(26)), 1<<r.IntN(10)) },
	})
}

// register stores the last command, and returns the one before it.
type register struct{ value string }

func (r *register) Apply(_ uint64, command string) (old string) {
	old, r.value = r.value, command
	return old
}

func (r *register) Snapshot() io.WriterTo { return strings.NewReader(r.value) }

func (r *register) Restore(snapshot io.Reader) error {
	value, err := io.ReadAll(snapshot)
	r.value = string(value)
	return err
}

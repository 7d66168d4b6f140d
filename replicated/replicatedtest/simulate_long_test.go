//go:build extended

package replicatedtest_test

import (
	"bytes"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// histogram has binary commands and results, and snapshots in the order of a map.
type histogram map[string]int

func (h histogram) Apply(_ uint64, command string) string {
	h[command]++
	return strings.Repeat(command, h[command]%3)
}

func (h histogram) Snapshot() io.WriterTo {
	var b bytes.Buffer
	_ = gob.NewEncoder(&b).Encode(h)
	return &b
}

func (h histogram) Restore(r io.Reader) error {
	clear(h)
	return gob.NewDecoder(r).Decode(&h)
}

func TestSnapshotsNeedNotBeCanonicalWithState(t *testing.T) {
	replicatedtest.Simulate(t, replicatedtest.Simulation[histogram]{
		App:      func() histogram { return histogram{} },
		Command:  func(r *rand.Rand) string { return "\xff|\x00\" \n"[r.IntN(7):] },
		State:    func(h histogram) string { return fmt.Sprint(h) },
		Settings: map[string]string{"log": "raft", "nodes": "3", "density": "sparse"},
		Runs:     1,
	})
}

type (
	clocked   struct{ stock }
	forgetful struct{ stock }
	aliased   struct{ stock }
	panicking struct{ stock }
)

func (c *clocked) Apply(uint64, string) string { return fmt.Sprint(time.Now().UnixNano(), rand.Int()) }

func (f *forgetful) Snapshot() io.WriterTo { return (&stock{Items: f.Items}).Snapshot() }

func (a *aliased) Snapshot() io.WriterTo { return a }

func (*panicking) Apply(uint64, string) string { panic("out of range") }

func (a *aliased) WriteTo(w io.Writer) (int64, error) { return a.stock.Snapshot().WriteTo(w) }

func TestSimulateFindsTheMistakesOfAnApplication(t *testing.T) {
	for name, c := range map[string]struct {
		app       func() rsm.StateMachine
		invariant func(rsm.StateMachine) error
		want      string
	}{
		"a clock":           {func() rsm.StateMachine { return new(clocked) }, nil, "Apply depends on something else, such as a clock"},
		"a forgotten field": {func() rsm.StateMachine { return new(forgetful) }, nil, "Snapshot leaves out a part of the state"},
		"a view":            {func() rsm.StateMachine { return new(aliased) }, nil, "returns a view that later commands change"},
		"a panic":           {func() rsm.StateMachine { return new(panicking) }, nil, "out of range"},
		"an invariant":      {func() rsm.StateMachine { return new(stock) }, func(rsm.StateMachine) error { return errors.New("sold out") }, "sold out"},
	} {
		t.Run(name, func(t *testing.T) {
			if name != "a clock" {
				sample.Deep(t)
			}
			t.Chdir(t.TempDir())
			s := replicatedtest.Simulation[rsm.StateMachine]{App: c.app, Command: order, Invariant: c.invariant}
			first := failure(t, s)
			require.Contains(t, first, c.want)
			require.Contains(t, first, "saved as")
			again := failure(t, s)
			require.Contains(t, again, c.want)
			require.Contains(t, again, "replayed from")
		})
	}
}

//go:build extended

package replicatedtest_test

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"io"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/tenet-go/tenet/replicated/replicatedtest"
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

//go:build extended

package steps

import (
	"encoding/hex"
	"fmt"
	"hash/crc32"
	"io"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/selftest/register"
)

// Users keep inputs as regression tests, and replay seeds by their numbers. A
// change of the golden file means that these no longer test what they did.
func TestInputsKeepTheirMeaning(t *testing.T) {
	targets := map[string]Target{"registers": registers(register.Bugs{}), "voters": voters}
	datadriven.RunTest(t, "testdata/inputs.txt", func(t *testing.T, d *datadriven.TestData) string {
		target := targets[d.CmdArgs[0].Key]
		if d.Cmd == "checksum" {
			sum, random := crc32.NewIEEE(), rand.New(rand.NewPCG(1, 1))
			meaning := Decode
			if d.HasArg("scrambled") {
				meaning = Scramble
			}
			for range 32 {
				_, err := io.WriteString(sum, transcript(t, target, meaning(Random(random))))
				require.NoError(t, err)
			}
			return fmt.Sprintf("%08x", sum.Sum32())
		}
		data, err := hex.DecodeString(strings.ReplaceAll(d.Input, " ", ""))
		require.NoError(t, err)
		return transcript(t, target, Decode(data))
	})
}

// transcript returns the system, the steps and the events of an input.
func transcript(t *testing.T, target Target, in Input) string {
	t.Helper()
	r := pass(t, target, in)
	var b strings.Builder
	fmt.Fprintf(&b, "%d nodes, %v network\n", len(r.system.Nodes), r.system.Network)
	for _, s := range in.Steps {
		fmt.Fprintf(&b, "%v: %d %d\n", s.Kind, s.Node, s.Variant)
	}
	for _, step := range r.course.Run().Transitions {
		fmt.Fprintf(&b, "  %v\n", step.Event)
	}
	return b.String()
}

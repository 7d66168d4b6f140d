package linearizability

import (
	"math/rand/v2"
	"regexp"
	"strconv"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/linearizability/generate"
)

func TestTheFirstOfTwoViolationsIsExplained(t *testing.T) {
	h, err := openEdited(t, "two-violations.csv")
	require.NoError(t, err)
	var v *Verdict
	synctest.Test(t, func(t *testing.T) { // no time limit expires
		v, err = Check(t.Context(), namedModel(t, "kv"), h, Options{})
	})
	require.NoError(t, err)
	require.True(t, v.Certified)
	require.Equal(t, int32(1), v.Explanation.Earliest)
	require.Equal(t, []int32{0, 1}, v.Explanation.Part.Ops)
	require.Regexp(t, `line 3\) saw a value that had been overwritten: .* line 2\)`, v.Explanation.Sentence)
}

// The marked operation is in the failing part, and so is every operation that
// the sentence names, unless it was called after the cut.
func TestAnExplanationIsAboutOneViolation(t *testing.T) {
	lines := regexp.MustCompile(`line (\d+)`)
	synctest.Test(t, func(t *testing.T) {
		for _, name := range []string{"register", "kv", "cas-register", "queue", "stack", "priority-queue", "set", "list", "counter", "multi-register"} {
			explained := 0
			for seed := range sample.Few(uint64(200)) {
				h, err := generate.Random(rand.New(rand.NewPCG(seed, 9)), name, generate.Options{Operations: 20, Clients: 3, Corrupt: 4})
				require.NoError(t, err)
				for i := range h.Operations {
					h.Operations[i].CallLine = int32(i + 1)
				}
				v, err := Check(t.Context(), namedModel(t, name), h, Options{})
				require.NoError(t, err)
				e := v.Explanation
				if e == nil {
					continue
				}
				explained++
				require.Contains(t, e.Part.Ops, e.Earliest, "%s, seed %d", name, seed)
				for _, match := range lines.FindAllStringSubmatch(e.Sentence, -1) {
					if line, _ := strconv.Atoi(match[1]); h.Operations[line-1].Call <= e.Part.Cut {
						require.Contains(t, e.Part.Ops, int32(line-1), "%s, seed %d: %s", name, seed, e.Sentence)
					}
				}
			}
			require.Positive(t, explained, name)
		}
	})
}

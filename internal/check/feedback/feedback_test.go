//go:build extended

package feedback

import (
	"flag"
	"os/exec"
	"regexp"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
)

// The copies of branch depend on how the compiler instantiates generic functions.
func TestTheFuzzerSeesFeatures(t *testing.T) {
	sample.Deep(t)
	out, err := exec.CommandContext(t.Context(), "go", "test", "./testdata/features", "-fuzz=.", "-fuzztime=3000x", "-parallel=1",
		"-test.fuzzcachedir="+t.TempDir()).CombinedOutput()
	require.NoError(t, err, "%s", out)
	counts := regexp.MustCompile(`new interesting: (\d+)`).FindAllStringSubmatch(string(out), -1)
	require.NotEmpty(t, counts, "%s", out)
	kept, err := strconv.Atoi(counts[len(counts)-1][1])
	require.NoError(t, err)
	require.Greater(t, kept, 1000, "3,000 random features take about 2,100 branches")
}

func TestSimilarFeaturesTakeDifferentBranches(t *testing.T) {
	var r Run
	for i := range uint64(1024) {
		r.Report(Combine(i/32, i%32))
	}
	taken := 0
	for _, is := range r.taken {
		if is {
			taken++
		}
	}
	require.Greater(t, taken, 850, "a random function would take about 906")
}

func TestFlagsThatAreGivenStay(t *testing.T) {
	flags := flag.NewFlagSet("test", flag.ContinueOnError)
	value := flags.String("name", "default", "a flag for a test")
	setByDefault(flags, "name", "ours")
	require.Equal(t, "ours", *value)
	setByDefault(flags, "name", "another")
	require.Equal(t, "ours", *value, "it counts as given")
	setByDefault(flags, "unknown", "ours")
	require.Nil(t, flags.Lookup("unknown"))
}

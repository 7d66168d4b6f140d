package spec_test

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/spec"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
)

// counted is a row in a README's table of models: the name of a model, and its
// counts.
type counted struct {
	model               string // such as twopc/MCLiveness
	slow, liveness      bool   // a model is slow if it is marked medium or deep
	distinct, generated int64
	depth               int // 0 if it is not given
}

var modelRow = regexp.MustCompile("^\\| `(MC\\w+)`([^|]*)\\|.*\\| ([\\d,]+) \\| ([\\d,]+) \\| ([\\d,]*) ?\\|$")

// modelsOf reads the table of models in a folder's README.
func modelsOf(t *testing.T, folder string) (models []counted) {
	t.Helper()
	readme, err := os.ReadFile(path.Join(folder, "README.md"))
	require.NoError(t, err)
	for line := range strings.Lines(string(readme)) {
		row := modelRow.FindStringSubmatch(strings.TrimSpace(line))
		if row == nil {
			continue
		}
		model := path.Join(folder, row[1])
		if slices.ContainsFunc(models, func(c counted) bool { return c.model == model }) {
			break // another table that does not list the models
		}
		count := func(text string) int64 {
			if text == "" {
				return 0
			}
			n, err := strconv.ParseInt(strings.ReplaceAll(text, ",", ""), 10, 64)
			require.NoError(t, err, line)
			return n
		}
		models = append(models, counted{
			model: model, slow: strings.Contains(row[2], "deep") || strings.Contains(row[2], "medium"), liveness: strings.Contains(row[2], "liveness"),
			distinct: count(row[3]), generated: count(row[4]), depth: int(count(row[5])),
		})
	}
	return models
}

// mostGenerated bounds the models of go test. Larger ones that are not deep are
// checked by tenet verify, or by .ci/run tlc.
func mostGenerated() int64 { return sample.Of[int64](100_000) }

func TestMain(m *testing.M) {
	debug.SetGCPercent(400) // as in tenet verify
	m.Run()
}

// TestModelsHold checks that each model has a row in a README, and that the Go
// engine has the same counts as this row. The counts in the README are those of
// TLC.
func TestModelsHold(t *testing.T) {
	var models []counted
	pages, err := filepath.Glob("*/README.md")
	require.NoError(t, err)
	for _, page := range pages {
		models = append(models, modelsOf(t, filepath.Dir(page))...)
	}
	configs, err := fs.Glob(spec.Files, "*/*.cfg")
	require.NoError(t, err)
	require.Len(t, models, len(configs), "each model has its row: %v", configs)
	for _, m := range models {
		t.Run(path.Base(m.model), func(t *testing.T) {
			require.Contains(t, configs, m.model+".cfg")
			if (m.slow || m.generated > mostGenerated()) && !*deep {
				t.Skipf("it is too large for every go test: tenet spec check spec/%s.cfg, or go test ./spec -run 'TestModelsHold/%s$' -deep -timeout 1h", m.model, path.Base(m.model))
			}
			if !*deep { // large models need all memory
				t.Parallel()
			}
			model, err := tla.Load(spec.Files, m.model+".cfg", tla.WithLibrary("abstract"), tla.WithTemporal())
			require.NoError(t, err)
			require.Equal(t, m.liveness, len(model.Program.Temporal) > 0, "%v", model.Checked())
			r, err := model.Check(t.Context(), check.Options{})
			require.NoError(t, err)
			require.Equal(t, check.OK, r.Verdict, "%v", r.Property)
			require.True(t, r.Complete)
			require.NotContains(t, r.Warnings, check.NoFairBehavior)
			require.Equal(t, m.distinct, r.Stats.Distinct)
			require.Equal(t, m.generated, r.Stats.Generated)
			if m.depth > 0 {
				require.Equal(t, m.depth, r.Stats.Depth)
			}
		})
	}
}

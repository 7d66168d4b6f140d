//go:build extended

package difftest

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/internal/sample"
)

const (
	modelsFile = "testdata/models.txt" // generated
	rulesFile  = "testdata/rules.txt"  // written by hand, one for each rule
)

func readModels(t *testing.T, file string) []Checked {
	t.Helper()
	content, err := os.ReadFile(file)
	require.NoError(t, err)
	all, err := ReadModels(content)
	require.NoError(t, err)
	return all
}

// beyond has the models that the engine can check and TLC 2.18 cannot. TLC does
// not assign by x' \subseteq S, and does not look into functions in initial
// predicates.
var beyond = map[string]bool{
	"subseteq assigns subsets": true, "subseteq as a test": true, "initial values by a function": true,
	"generated 5.96": true, "generated 5.202": true, "generated 5.226": true, "generated 5.249": true,
}

// TestModels checks that the engine has the same verdicts and counts as TLC.
func TestModels(t *testing.T) {
	for _, file := range []string{rulesFile, modelsFile} {
		for i, m := range readModels(t, file) {
			if file == modelsFile && !sample.Has(i) {
				continue
			}
			got, err := Check(context.Background(), m.Model)
			if err != nil {
				t.Errorf("%s: %v\n%s%s", m.Name, err, m.Module(), m.Config)
				continue
			}
			if beyond[m.Name] {
				require.Equal(t, 75, m.Outcome.Code, m.Name)
				require.Zero(t, got.Code, m.Name)
				continue
			}
			if got.Differs(m.Outcome) {
				t.Errorf("%s: code, generated, distinct, queue, depth\nengine: %v\nTLC:    %v\n%s%s", m.Name, got, m.Outcome, m.Body, m.Config)
			}
		}
	}
}

func TestCorpusOfModels(t *testing.T) {
	require.GreaterOrEqual(t, len(readModels(t, rulesFile))+len(readModels(t, modelsFile)), 300)
}

// TestModelsByTLC checks the models with TLC. The models written by hand keep
// their text; only TLC's answers are written.
func TestModelsByTLC(t *testing.T) {
	if !*asked && *wrote == 0 {
		t.Skip("TLC is not asked again: give -tlc, or -tlc-write 300 for new corpora")
	}
	checker := referee(t)
	ask := func(all []Checked) (answered []Checked) {
		for _, m := range all {
			o, _, err := CheckByTLC(context.Background(), checker, m.Model)
			if refused := (*Refused)(nil); *wrote > 0 && errors.As(err, &refused) {
				t.Logf("%s\n%s", m.Module(), refused.Output)
				continue
			}
			require.NoError(t, err, "%s\n%s", m.Module(), m.Config)
			if *wrote == 0 {
				require.Equal(t, o, m.Outcome, "%s\n%s", m.Module(), m.Config)
			}
			m.Outcome = o
			answered = append(answered, m)
		}
		return answered
	}
	write := func(file string, all []Checked) {
		if *wrote > 0 {
			require.NoError(t, os.WriteFile(file, WriteModels(all), 0o600))
		}
	}
	if _, err := os.Stat(rulesFile); err == nil {
		write(rulesFile, ask(selected(readModels(t, rulesFile))))
	}
	if *wrote == 0 {
		ask(selected(readModels(t, modelsFile)))
		return
	}
	random := rand.New(rand.NewPCG(*seed, 1))
	var all []Checked
	for len(all) < *wrote {
		m := NewModel(randomBytes(random, 200+random.IntN(400)))
		ours, err := Check(context.Background(), m)
		require.NoError(t, err)
		if len(m.Body) > 1200 || ours.Distinct < 4 && random.IntN(8) > 0 {
			continue
		}
		all = append(all, ask([]Checked{{Name: fmt.Sprintf("generated %d.%d", *seed, len(all)+1), Model: m}})...)
		write(modelsFile, all)
	}
}

// TestNewModel checks that any bytes give a valid model.
func TestNewModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		m := NewModel(rapid.SliceOfN(rapid.Byte(), 0, 600).Draw(t, "bytes"))
		_, err := Check(context.Background(), m)
		require.NoError(t, err, "%s%s", m.Module(), m.Config)
	})
}

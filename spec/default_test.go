//go:build extended

package spec_test

import (
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/check/protocols/models"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/tlc"
)

// defaultModel is a configuration with the name of its spec, such as
// raft/Raft.cfg. TLC and editors use it when they are given only the spec.
type defaultModel struct {
	config string
	// distinct is the number of states that its comment states.
	distinct int64
}

var statedCount = regexp.MustCompile(`(?m)^\\\* It has ([\d,]+) distinct states\.`)

func defaultModels(t *testing.T) (all []defaultModel) {
	t.Helper()
	configs, err := filepath.Glob("*/*.cfg")
	require.NoError(t, err)
	for _, config := range configs {
		if !models.IsDefault(filepath.ToSlash(config)) {
			continue
		}
		found := statedCount.FindStringSubmatch(readText(t, config))
		require.NotNil(t, found, "%s does not state its number of distinct states", config)
		distinct, err := strconv.ParseInt(strings.ReplaceAll(found[1], ",", ""), 10, 64)
		require.NoError(t, err)
		all = append(all, defaultModel{config, distinct})
	}
	require.NotEmpty(t, all)
	return all
}

// loadAlone loads a model as TLC does without flags: from its directory only.
func loadAlone(t *testing.T, config string) *tla.Model {
	t.Helper()
	model, err := tla.Load(os.DirFS(filepath.Dir(config)), filepath.Base(config), tla.WithTemporal())
	require.NoError(t, err)
	return model
}

func TestEveryModelLoadsWithoutALibrary(t *testing.T) {
	configs, err := filepath.Glob("*/*.cfg")
	require.NoError(t, err)
	require.NotEmpty(t, configs)
	for _, config := range configs {
		t.Run(config, func(t *testing.T) {
			t.Parallel()
			if sample.Full() {
				loadAlone(t, config)
				return
			}
			// Finding the modules is what could need a library. Compiling them again
			// for each model takes five times as long.
			module := strings.TrimSuffix(filepath.Base(config), ".cfg") + ".tla"
			_, err := tla.LoadModule(os.DirFS(filepath.Dir(config)), module)
			require.NoError(t, err)
		})
	}
}

func TestEverySpecHasADefaultModel(t *testing.T) {
	exempt := []string{
		"abstract/ReplicatedLog",                             // TLC cannot enumerate its steps without the model's help
		"detector/DetectorLiveness", "paxos/RegisterHistory", // they only add to a spec
	}
	modules, err := filepath.Glob("*/MC*.tla")
	require.NoError(t, err)
	require.NotEmpty(t, modules)
	for _, module := range modules {
		name := imports(readText(t, module))[0]
		spec := filepath.ToSlash(filepath.Join(filepath.Dir(module), name))
		if strings.HasPrefix(name, "MC") || slices.Contains(exempt, spec) {
			continue
		}
		assert.FileExists(t, spec+".cfg", "%s extends a spec without a default model", module)
	}
}

// A default model that checked nothing would pass all other tests.
func TestDefaultModelsNameProperties(t *testing.T) {
	for _, m := range defaultModels(t) {
		names, err := tlc.Properties(m.config)
		require.NoError(t, err)
		assert.NotEmpty(t, names, m.config)
	}
}

// partlyVacuous are properties with several conjuncts, of which some concern a
// feature that the default model switches off, such as snapshots. TLC gives no
// warning, so no other property of a default model may be vacuous.
var partlyVacuous = []string{"TypeOK", "StateMachineSafety", "Bounded", "NoGap"}

func TestDefaultModelsHold(t *testing.T) {
	for _, m := range defaultModels(t) {
		t.Run(m.config, func(t *testing.T) {
			if m.distinct > 1000 {
				sample.Deep(t)
			}
			t.Parallel()
			result, err := loadAlone(t, m.config).Check(t.Context(), check.Options{})
			require.NoError(t, err)
			require.Equal(t, check.OK, result.Verdict, "%v", result.Property)
			require.True(t, result.Complete)
			require.Equal(t, m.distinct, result.Stats.Distinct)
			for _, warning := range result.Warnings {
				if property, _, isVacuous := strings.Cut(warning, " holds vacuously"); isVacuous {
					assert.Contains(t, partlyVacuous, property, "choose other bounds, or leave the property out")
				}
				assert.NotContains(t, warning, "action Propose ", "a default model needs a client")
			}
		})
	}
}

func TestTLCChecksTheDefaultModels(t *testing.T) {
	if !*deep {
		t.Skip("it needs Java and a few minutes: go test -tags extended ./spec -run TestTLCChecksTheDefaultModels -deep")
	}
	checker, err := tlc.Find(t.Context())
	if errors.Is(err, tlc.ErrUnavailable) {
		t.Skip(err)
	}
	require.NoError(t, err)
	for _, m := range defaultModels(t) {
		t.Run(m.config, func(t *testing.T) {
			module := strings.TrimSuffix(m.config, ".cfg") + ".tla"
			// Without flags, TLC has one worker and no library.
			result, err := checker.Check(t.Context(), tlc.Model{Module: module}, tlc.Options{Workers: 1})
			require.NoError(t, err)
			require.Nil(t, result.Violation)
			require.Equal(t, m.distinct, result.Distinct)
		})
	}
}

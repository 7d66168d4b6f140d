//go:build extended

package main

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/protocols/models"
	"github.com/tenet-go/tenet/internal/protocols"
)

const root = "../../.."

var checkout = os.DirFS(root)

// ourTree reads this checkout without git, which go test does not need.
var ourTree = sync.OnceValues(func() (*tree, error) {
	var names []string
	err := fs.WalkDir(checkout, ".", func(name string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && (name == ".git" || name == ".tools") {
			return fs.SkipDir
		}
		names = append(names, name)
		return err
	})
	if err != nil {
		return nil, err
	}
	return readTree(root, names)
})

var ourTier = sync.OnceValues(func() (*tier, error) {
	t, err := ourTree()
	if err != nil {
		return nil, err
	}
	known, err := parseResults(string(t.content[resultsFile]))
	if err != nil {
		return nil, err
	}
	checks, err := (&catalog{tree: t, known: known}).checks()
	return newTier(t, checks, known), err
})

// ours returns the deep tier of this checkout.
func ours(t *testing.T) *tier {
	t.Helper()
	d, err := ourTier()
	require.NoError(t, err)
	return d
}

func named(t *testing.T, checks []check, name string) *check {
	t.Helper()
	at := slices.Index(names(checks), name)
	require.GreaterOrEqual(t, at, 0, "there is no check %s", name)
	return &checks[at]
}

func names(checks []check) (all []string) {
	for i := range checks {
		all = append(all, checks[i].name)
	}
	return all
}

func TestChecksAreWellFormed(t *testing.T) {
	d := ours(t)
	seen := map[string]bool{}
	for _, c := range d.checks {
		require.False(t, seen[c.name], "two checks are called %s", c.name)
		seen[c.name] = true
		require.Regexp(t, `^[a-z]+/\S+$`, c.name)
		require.NotContains(t, c.command, "%!", c.name)
		_, err := regexp.Compile(c.expect)
		require.NoError(t, err, c.name)
		require.NotEmpty(t, d.filesOf(&c), c.name)
		for _, in := range c.inputs {
			if in != markdown && path.Base(in.path) != "survivors.txt" {
				_, err := fs.Stat(checkout, in.path)
				require.NoError(t, err, c.name)
			}
		}
	}
	full, err := (&catalog{tree: d.tree, full: true}).checks()
	require.NoError(t, err)
	require.Equal(t, names(d.checks), names(full))
}

func TestACheckThatTakesASeedIsARandomSearch(t *testing.T) {
	for _, c := range ours(t).checks {
		switch kind, _, _ := strings.Cut(c.name, "/"); {
		case strings.Contains(c.command, "TENET_SEED"), kind == "fuzz", kind == "race", kind == "full":
			require.Equal(t, search, c.schedule, c.name)
		case kind == "model", kind == "large", kind == "engine", c.once:
			require.Equal(t, deterministic, c.schedule, c.name)
		}
	}
}

// Whatever tenet verify --deep does, and each model of a specification, belongs
// to the quick tier or to a check.
func TestNothingIsInNoTier(t *testing.T) {
	listed := names(ours(t).checks)
	for _, p := range protocols.All() {
		quick := p.Checks(evidence.Options{})
		for _, name := range p.Checks(evidence.Options{Deep: true}) {
			switch kind := path.Base(name); {
			case kind == "rules", kind == "schedules", kind == "simulation", kind == "processes":
				require.Contains(t, listed, kind+"/"+p.Name)
			case !slices.Contains(quick, name):
				require.Contains(t, listed, "model/"+name)
			}
		}
		for _, m := range p.Models {
			name := p.Name + "/" + m.Name
			require.True(t, m.Quick || slices.Contains(quick, name) || slices.Contains(listed, "model/"+name), name)
		}
		require.Contains(t, listed, "full/"+path.Join(p.Folder(), p.Name+"test"))
		require.True(t, slices.ContainsFunc(listed, func(name string) bool { return strings.HasPrefix(name, "mutants/"+p.Name+"/") }), p.Name)
		for _, name := range p.Specification.Large {
			require.True(t, slices.ContainsFunc(p.Models, func(m evidence.Model) bool { return m.Name == name && m.Quick && !m.Deep }), "tenet verify does not take over %s of %s", name, p.Name)
		}
	}
	configs, err := fs.Glob(checkout, "spec/*/*.cfg")
	require.NoError(t, err)
	require.NotEmpty(t, configs)
	for _, config := range configs {
		if models.NeedsRow(config) {
			model := strings.TrimSuffix(strings.TrimPrefix(config, "spec/"), ".cfg")
			require.Contains(t, listed, "tlc/"+model)
			require.Contains(t, listed, "engine/"+model)
		}
	}
	require.Subset(t, listed, []string{"fuzz/fuzz/FuzzRaftSchedules", "fuzz/kv/server/FuzzParsePermissions", "race/kv/server", "race/tla/value", "peers/bench/host"})
}

// A batch that is interrupted by another check would repeat its builds.
func TestTheMembersOfABatchAreNeighbors(t *testing.T) {
	var previous *batch
	ended := map[*batch]bool{}
	for _, c := range ours(t).checks {
		if c.batch != previous {
			ended[previous] = true
		}
		require.False(t, c.batch != nil && ended[c.batch], c.name)
		previous = c.batch
	}
}

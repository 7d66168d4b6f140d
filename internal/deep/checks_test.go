package main

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/protocols"
)

var checkout = os.DirFS("../..")

// ours returns the checks of this checkout, and their times.
func ours(t *testing.T, full bool) ([]check, times) {
	t.Helper()
	tr, err := readTree(checkout)
	require.NoError(t, err)
	all, err := (&catalog{tree: tr, seed: 1, full: full}).checks()
	require.NoError(t, err)
	text, err := fs.ReadFile(checkout, timesFile)
	require.NoError(t, err)
	known, err := parseTimes(string(text))
	require.NoError(t, err)
	return all, known
}

func names(checks []check) (all []string) {
	for i := range checks {
		all = append(all, checks[i].name)
	}
	return all
}

func TestChecksAreWellFormed(t *testing.T) {
	all, known := ours(t, false)
	seen := map[string]bool{}
	for _, c := range all {
		require.False(t, seen[c.name], "two checks are called %s", c.name)
		seen[c.name] = true
		require.Regexp(t, `^[a-z]+/\S+$`, c.name)
		require.NotContains(t, c.command, "%!", c.name)
		_, err := regexp.Compile(c.expect)
		require.NoError(t, err, c.name)
		for _, watch := range c.watches {
			_, err := fs.Stat(checkout, strings.TrimSuffix(watch, "/..."))
			require.NoError(t, err, c.name)
		}
	}
	for name := range known {
		require.True(t, seen[name], "there is no check %s: remove it from %s", name, timesFile)
	}
	full, _ := ours(t, true)
	require.Equal(t, names(all), names(full))
}

// Whatever tenet verify --deep does, and each model of a specification, belongs
// to the quick tier or to a check.
func TestNothingIsInNoTier(t *testing.T) {
	all, _ := ours(t, false)
	listed := names(all)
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
		require.Contains(t, listed, "mutants/"+p.Name)
		for _, name := range p.Specification.Large {
			require.True(t, slices.ContainsFunc(p.Models, func(m evidence.Model) bool { return m.Name == name && m.Quick && !m.Deep }), "tenet verify does not take over %s of %s", name, p.Name)
		}
	}
	configs, err := fs.Glob(checkout, "spec/*/*.cfg")
	require.NoError(t, err)
	require.NotEmpty(t, configs)
	for _, config := range configs {
		if !strings.HasSuffix(config, "Proof.cfg") {
			require.Contains(t, listed, "tlc/"+strings.TrimSuffix(strings.TrimPrefix(config, "spec/"), ".cfg"))
		}
	}
	require.Subset(t, listed, []string{"fuzz/fuzz/FuzzRaftSchedules", "fuzz/kv/server/FuzzParsePermissions", "race/kv/server", "race/tla/value", "peers/bench/host"})
}

func TestTheCountsOfTLCAreExact(t *testing.T) {
	all, _ := ours(t, false)
	expect := all[slices.Index(names(all), "tlc/raft/MCWindow")].expect
	require.Regexp(t, expect, "  tlc: 12,226 distinct states, 128,585 generated, depth 40")
	require.NotRegexp(t, expect, "  tlc: 112,226 distinct states, 128,585 generated, depth 40")
	require.NotRegexp(t, expect, "  go:  12,226 distinct states, 128,585 generated, depth 40")
}

//go:build extended

package main

import (
	"io"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/protocols/models"
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/protocols"
)

const root = "../../.."

var checkout = os.DirFS(root)

// ourChecks returns the list of this checkout.
func ourChecks(t *testing.T, l list) []check {
	t.Helper()
	var err error
	l.source, err = readSource(t.Context(), root)
	require.NoError(t, err)
	all, err := l.checks()
	require.NoError(t, err)
	return all
}

func names(checks []check) (all []string) {
	for _, c := range checks {
		all = append(all, c.name)
	}
	return all
}

func inTier(checks []check, t tier) []check {
	return keep(checks, func(c check) bool { return c.tier == t })
}

func readPage(t *testing.T, name string) string {
	t.Helper()
	text, err := fs.ReadFile(checkout, name)
	require.NoError(t, err)
	return string(text)
}

func TestChecksAreWellFormed(t *testing.T) {
	all := ourChecks(t, list{seed: 1})
	seen := map[string]bool{}
	for _, c := range all {
		assert.False(t, seen[c.name], "two checks are called %s", c.name)
		seen[c.name] = true
		assert.Regexp(t, `^[a-z]+/\S+$`, c.name)
		assert.Contains(t, []tier{releaseTier, soakTier}, c.tier, c.name)
		assert.NotContains(t, c.command, "%!", c.name)
		assert.NotRegexp(t, c.expect, "", "%s passes without any output", c.name)
		for _, near := range c.near {
			_, err := fs.Stat(checkout, strings.TrimSuffix(near, "/..."))
			require.NoError(t, err, c.name)
		}
	}
	require.Equal(t, names(all), names(ourChecks(t, list{seed: 1, full: true})))
}

// Whatever tenet verify --deep does, each model and each proof has a check.
func TestNothingIsLeftOutOfTheList(t *testing.T) {
	all := ourChecks(t, list{seed: 1})
	release := names(inTier(all, releaseTier))
	// Unlike assert.Contains, this does not print a thousand names.
	lists := func(listed []string, wanted ...string) {
		for _, name := range wanted {
			assert.True(t, slices.Contains(listed, name), "the list, or the tier of a release, lacks %s", name)
		}
	}
	for _, p := range protocols.All() {
		quick := p.Checks(evidence.Options{})
		for _, name := range p.Checks(evidence.Options{Deep: true}) {
			switch last := path.Base(name); {
			case last == "rules", last == "schedules", last == "simulation", last == "processes":
				lists(release, last+"/"+p.Name)
			case !slices.Contains(quick, name):
				lists(release, "model/"+name)
			}
		}
		for _, m := range p.Models {
			name := p.Name + "/" + m.Name
			assert.True(t, m.Quick || slices.Contains(quick, name) || slices.Contains(release, "model/"+name), name)
		}
		for _, name := range p.Specification.Large {
			takesOver := func(m evidence.Model) bool { return m.Name == name && m.Quick && !m.Deep }
			assert.True(t, slices.ContainsFunc(p.Models, takesOver), "tenet verify does not take over %s of %s", name, p.Name)
		}
		lists(names(all), "mutants/"+p.Name, "full/"+path.Join(p.Folder(), p.Name+"test"))
	}

	configs, err := fs.Glob(checkout, "spec/*/*.cfg")
	require.NoError(t, err)
	require.NotEmpty(t, configs)
	for _, config := range configs {
		if models.NeedsRow(config) {
			model := strings.TrimSuffix(strings.TrimPrefix(config, "spec/"), ".cfg")
			lists(names(all), "tlc/"+model)
			lists(release, "engine/"+path.Dir(model))
		}
	}

	for _, core := range proof.Proved {
		lists(release, "proof/code/"+core)
	}
	lists(release, "module/kv/server", "race/kv/server", "race/replicated", "full/"+releasedDir, "full/host/wal", "extended/kv/server/cmd/tenet-kv")
	lists(names(all), "fuzz/kv/server/FuzzParsePermissions", "race/tla/value", "bench/host", "mutants/tlc/wal")
}

func TestTheSeedChoosesTheRandomChecksAndTheSample(t *testing.T) {
	commands := func(seed uint64, k string) (all []string) {
		for _, c := range ourChecks(t, list{seed: seed}) {
			if kind(c.name) == k {
				all = append(all, c.command)
			}
		}
		return all
	}
	for _, k := range []string{"sample", "cluster", "full", "race"} {
		assert.NotEqual(t, commands(1, k), commands(2, k), k)
	}
	// The printed command of a failure relies on this.
	first := commands(1, "sample")
	assert.Equal(t, first, commands(1, "sample"))
}

// namedChecks returns the checks that a section of the evidence page names, as
// `proof/code/raft`, or as `proof/` for all that begin with that.
func namedChecks(t *testing.T, heading string, all []check) (named []check) {
	t.Helper()
	_, section, found := strings.Cut(readPage(t, "docs/reference/evidence.md"), "\n## "+heading+"\n")
	require.True(t, found, heading)
	section, _, _ = strings.Cut(section, "\n## ")

	lastCell := regexp.MustCompile(`(?m)^\|.*\| ([^|]*) \|$`)
	for _, row := range lastCell.FindAllStringSubmatch(section, -1) {
		for _, code := range regexp.MustCompile("`([^`]+)`").FindAllStringSubmatch(row[1], -1) {
			name := code[1]
			if !strings.Contains(name, "/") {
				continue // a command
			}
			matches := keep(all, func(c check) bool { return isUnder(c.name, strings.TrimSuffix(name, "/")) })
			assert.NotEmpty(t, matches, "%q names %s, but its tier has no such check", heading, name)
			named = append(named, matches...)
		}
	}
	return named
}

func TestTheEvidencePageNamesEachCheckUnderItsTier(t *testing.T) {
	all := ourChecks(t, list{seed: 1})
	for heading, ofTier := range map[string][]check{
		"What a release checks":     inTier(all, releaseTier),
		"What only the soak covers": inTier(all, soakTier),
	} {
		named := names(namedChecks(t, heading, ofTier))
		unnamed := keep(ofTier, func(c check) bool { return !slices.Contains(named, c.name) })
		assert.Empty(t, names(unnamed), "the section %q of docs/reference/evidence.md must name these", heading)
	}
}

func TestAReleaseFuzzesWhatTheREADMENames(t *testing.T) {
	line := regexp.MustCompile(`(?m)^go test \./raft .*-fuzz.*`).FindString(readPage(t, "README.md"))
	var named []string
	for _, found := range regexp.MustCompile(`\./(\w+)`).FindAllStringSubmatch(line, -1) {
		named = append(named, found[1])
	}
	require.Equal(t, readmeFuzzPackages, named)
}

func TestBadCommandLines(t *testing.T) {
	t.Chdir(root)
	for line, complaint := range map[string]string{
		"":                               "no subcommand",
		"deep":                           `unknown subcommand "deep"`,
		"run":                            "run needs a regular expression",
		"run (":                          "missing closing )",
		"run ^misspelled":                `no check matches "^misspelled"`,
		"run ^race/ -full":               "after all flags",
		"run -jobs 0 .":                  "expected 1 or more",
		"soak -budget 0":                 "expected a time",
		"soak ^readme/":                  "matches only checks of a release",
		"soak -budget 1ns ^long/counter": "no check has got a verdict",
		"release ^race/":                 "release takes only flags",
		"nearest":                        "needs -changed",
	} {
		assert.ErrorContains(t, execute(t.Context(), io.Discard, strings.Fields(line)), complaint, line)
	}
}

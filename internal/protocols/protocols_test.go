//go:build extended

package protocols

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/schedule"
)

const root = "../.."

// A protocol has a page, a specification, a row in the manual's index, and every rung of
// the ladder, or it says why not.
func TestNothingIsMissing(t *testing.T) {
	index, err := os.ReadFile(filepath.Join(root, "docs", "README.md"))
	require.NoError(t, err)
	sharedPages := map[string]string{"paxoscommit": "twopc.md#paxos-commit"}
	for _, p := range All() {
		t.Run(p.Name, func(t *testing.T) {
			for _, file := range []string{"spec/" + p.Name + "/README.md", p.Folder() + "/doc.go"} {
				require.FileExists(t, filepath.Join(root, file))
			}
			// Package internal/selftest/docs checks that these links resolve.
			page := cmp.Or(sharedPages[p.Name], p.Name+".md")
			require.Contains(t, string(index), "[`"+p.Folder()+"`](../"+p.Folder()+") |", "docs/README.md does not list its package")
			require.Contains(t, string(index), "/"+page+")", "docs/README.md does not list its page")
			require.Empty(t, missing(p))
		})
	}
}

// missing returns the rungs that the protocol neither has nor gives a reason for.
func missing(p *evidence.Protocol) []string {
	var all []string
	for rung, has := range map[int]bool{
		1: p.Specification.Files != nil && len(p.Specification.Liveness) > 0, 2: len(p.Models) > 0, 3: p.Schedules.Default > 0,
		4: len(p.Simulated.Runs) > 0 || p.Simulator != nil, 5: p.Processes != nil, 6: len(p.Planted) > 0,
	} {
		if !has && p.Missing[rung] == "" {
			all = append(all, evidence.RungName(rung))
		}
	}
	slices.Sort(all)
	return all
}

func TestMissingRungsAreFound(t *testing.T) {
	require.Equal(t, []string{"code", "planted bugs", "real processes", "schedules", "simulation", "spec"}, missing(&evidence.Protocol{}))
}

// Each model has a unique name, bounds and, if the spec has it too, a refinement
// map. No reachability goal holds in an initial state, where it would be vacuous.
func TestModels(t *testing.T) {
	minGoals := map[string]int{"twopc": 12, "paxoscommit": 12, "paxos": 5, "raft": 13}
	for _, p := range All() {
		names, goals := map[string]bool{}, map[string]bool{}
		for _, m := range p.Models {
			system, err := evidence.Named(All(), p.Name+" --model="+m.Name)
			require.NoError(t, err)
			require.NotEmpty(t, system.Nodes, system.Name)
			require.NotEmpty(t, system.Bounds.String(), system.Name)
			require.True(t, m.CodeOnly || system.Abstraction != nil, "%s has no refinement map", system.Name)
			require.False(t, names[m.Name], "%s is defined twice", system.Name)
			names[m.Name] = true
			initial, _ := system.Initial()
			for _, goal := range system.Properties {
				if goal.Kind == explore.Reachable {
					goals[goal.Name] = true
					require.Error(t, goal.Holds(initial), "%s: %q holds in the initial state", system.Name, goal.Name)
				}
			}
		}
		assert.GreaterOrEqual(t, len(goals), max(minGoals[p.Name], 1), p.Name)
	}
}

// An error about a flag's value names the flag, and not a field of a Go struct.
func TestErrorsNameTheFlag(t *testing.T) {
	for _, p := range All() {
		for command, systems := range map[string]evidence.Systems{p.Name: p.Flags, "simulate " + p.Name: p.Simulated.Systems} {
			if systems == nil {
				continue
			}
			flags := flag.NewFlagSet("", flag.ContinueOnError)
			systems(flags)
			flags.VisitAll(func(f *flag.Flag) {
				for _, bad := range []string{"-1", "-1s", "0", "1", "3", "9", "1,1", "1,2", "70", "1000000000"} {
					name := fmt.Sprintf("%s --%s=%s", command, f.Name, bad)
					_, err := evidence.Named([]*evidence.Protocol{p}, name)
					if err != nil {
						assert.Regexp(t, `(^--| -)[a-z]`, errors.Unwrap(err).Error(), name)
					}
					meansNone := f.Name == "crashes" && bad == "-1" // as for Paxos in release 20c9781
					assert.True(t, err != nil || meansNone || !strings.HasPrefix(bad, "-"), "%s is accepted", name)
				}
			})
		}
	}
}

// Every kept schedule names a system that tenet replay can make.
func TestKeptSchedulesNameTheirSystems(t *testing.T) {
	n := 0
	require.NoError(t, filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".schedule") || strings.Contains(path, "explore/schedule/testdata") {
			return err
		}
		n++
		s, err := schedule.ReadFile(path)
		require.NoError(t, err)
		_, err = evidence.Named(All(), s.Value(schedule.SystemKey))
		require.NoError(t, err, path)
		return nil
	}))
	require.Greater(t, n, 40)
}

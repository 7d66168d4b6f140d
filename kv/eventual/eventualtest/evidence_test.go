//go:build extended

package eventualtest

import (
	"flag"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/internal/sample"
)

// TestRungs draws 15 schedules unless -rapid.checks says otherwise: the contract
// damages each byte of each packet, and packets are long.
func TestRungs(t *testing.T) {
	sample.Deep(t)
	given := false
	flag.Visit(func(f *flag.Flag) { given = given || f.Name == "rapid.checks" })
	if !given {
		require.NoError(t, flag.Set("rapid.checks", "15"))
	}
	evidencetest.Rungs(t, Evidence())
}

func TestPropertiesFindPlantedBugs(t *testing.T) {
	evidencetest.Planted(t, Evidence(), "testdata/planted")
}

func TestBadConfigurationsAreRefused(t *testing.T) {
	for want, c := range map[string]Config{
		"there are 0 operations":         {Nodes: 1},
		"asks node 2":                    {Nodes: 1, Ops: []Op{put(2)}},
		"has the key 0":                  {Nodes: 1, Ops: []Op{put(1).of(0)}},
		"has the context 1":              {Nodes: 1, Ops: []Op{put(1), remove(1, 1)}},
		"comes after [1]":                {Nodes: 1, Ops: []Op{put(1).after(1)}},
		"1 rings for 1 changes":          {Nodes: 1, Ops: []Op{change(1)}},
		"Rings: unknown node 2":          {Nodes: 1, Rings: []ids{{2}}, Ops: []Op{put(1)}},
		`unknown reachability goal "no"`: {Nodes: 1, Ops: []Op{put(1)}, Shows: []string{"no"}},
	} {
		_, err := System(c)
		require.ErrorContains(t, err, want)
	}
}

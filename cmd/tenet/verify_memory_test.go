//go:build extended

package main

import (
	"math"
	"runtime/debug"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestVerifyTunesTheCollectorUnlessTheUserHas(t *testing.T) {
	const userPercent, userLimit, noLimit = 150, 8 << 30, math.MaxInt64
	type settings struct {
		percent int
		limit   int64
	}
	swap := func(s settings) settings {
		return settings{debug.SetGCPercent(s.percent), debug.SetMemoryLimit(s.limit)}
	}
	for name, c := range map[string]struct {
		flags verifyFlags
		gogc  string
		limit int64
		want  settings
	}{
		"default":    {limit: noLimit, want: settings{defaultChecksGCPercent, defaultChecksMemory}},
		"only":       {flags: verifyFlags{only: "raft"}, limit: noLimit, want: settings{gcPercent, selectedChecksMemory}},
		"deep":       {flags: verifyFlags{deep: true}, limit: noLimit, want: settings{gcPercent, noLimit}},
		"GOGC":       {gogc: "150", limit: noLimit, want: settings{userPercent, defaultChecksMemory}},
		"GOMEMLIMIT": {limit: userLimit, want: settings{gcPercent, userLimit}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("GOGC", c.gogc)
			start := settings{userPercent, c.limit}
			defer swap(swap(start))

			restore := c.flags.tuneCollector()
			require.Equal(t, c.want, swap(c.want))
			restore()
			require.Equal(t, start, swap(start))
		})
	}
}

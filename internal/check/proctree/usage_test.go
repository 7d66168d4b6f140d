//go:build extended

package proctree

import (
	"math"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestUsageFailsIfAResourceGrows(t *testing.T) {
	sawtooth := func(minute float64) float64 { return 100 + 20*math.Mod(minute, 5) }
	for name, c := range map[string]struct {
		value func(minute float64) float64
		until time.Duration // of the samples
		want  string
	}{
		"constant":          {func(float64) float64 { return 100 }, time.Hour, ""},
		"sawtooth":          {sawtooth, time.Hour, ""},
		"a cache fills":     {func(m float64) float64 { return 1 + min(m, 24) }, time.Hour, ""},
		"just below 10%":    {func(m float64) float64 { return 100 + 0.67*m }, time.Hour, ""},
		"just above 10%":    {func(m float64) float64 { return 100 + 0.69*m }, time.Hour, "memory has grown from 122.8 in periods 5 to 7, to 135.2"},
		"a rising sawtooth": {func(m float64) float64 { return sawtooth(m) + 2*m }, time.Hour, "memory has grown"},
		"a late leak":       {func(m float64) float64 { return 100 + 20*max(0, m-54) }, time.Hour, "memory has grown"},
		"always zero":       {func(float64) float64 { return 0 }, time.Hour, "memory is not measured"},
		"the samples end":   {sawtooth, 54 * time.Minute, "no sample of the resources in period 10"},
	} {
		t.Run(name, func(t *testing.T) {
			u := Usage{Resources: []string{"disk", "memory"}}
			for at := time.Duration(0); at < c.until; at += time.Second {
				u.Add(at, 7, c.value(at.Minutes()))
			}
			table, err := u.Check(time.Hour)
			if c.want != "" {
				require.ErrorContains(t, err, c.want)
				require.NotContains(t, err.Error(), "disk")
				return
			}
			require.NoError(t, err)
			require.Regexp(t, `until +disk +memory\n(.* 7\.0 .*\n){10} *growth +\+0\.0% `, table)
		})
	}
}

func TestDiskMiBIncludesSubdirectories(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.Mkdir(filepath.Join(dir, "log"), 0o700))
	for _, name := range []string{"a", "log/b"} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), make([]byte, 1<<18), 0o600))
	}
	require.InDelta(t, 0.5, DiskMiB(dir), 1e-9)
}

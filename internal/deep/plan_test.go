package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

func TestSlicesHoldEachCheckThatFitsOnce(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var all []check
		var fit []string
		known := times{}
		for i, seconds := range rapid.SliceOf(rapid.IntRange(1, sliceTime+100)).Draw(t, "seconds") {
			all = append(all, check{name: fmt.Sprint(i)})
			if known[fmt.Sprint(i)] = seconds; seconds <= sliceTime {
				fit = append(fit, fmt.Sprint(i))
			}
		}
		cut := known.slices(all)
		require.Equal(t, fit, names(slices.Concat(cut...)))
		for n, slice := range cut {
			sum := 0
			for i := range slice {
				sum += known.of(&slice[i])
			}
			require.LessOrEqual(t, sum, sliceTime)
			if n+1 < len(cut) {
				require.Greater(t, sum+known.of(&cut[n+1][0]), sliceTime, "the slice is not full")
			}
		}
	})
}

func TestChoose(t *testing.T) {
	all := []check{
		{name: "a", watches: []string{"raft"}},
		{name: "b", watches: []string{"raft/..."}},
		{name: "c", watches: []string{"raft/..."}},
		{name: "hours", watches: []string{"raft"}},
		{name: "outside", watches: []string{"raft"}, needs: []string{"$DATA"}},
		{name: "d"},
	}
	known := times{"a": changedTime, "b": 10, "c": 20, "hours": sliceTime + 1, "d": sliceTime}
	changed := func(file string) string {
		list := filepath.Join(t.TempDir(), "changes")
		require.NoError(t, os.WriteFile(list, []byte("README.md\n"+file+"\n"), 0o600))
		return list
	}
	for _, c := range []struct {
		options
		want      []string
		note, err string
	}{
		{options: options{slice: -1}, want: names(all)},
		{options: options{slice: 0}, want: []string{"a", "b", "c"}},
		{options: options{slice: 7, seed: 5}, want: []string{"d"}, note: "go run ./internal/deep -slice 1 -seed 5\n"},
		{options: options{slice: 1, changed: changed("raft/testdata/x/y")}, want: []string{"b", "c", "d"}, note: "2 checks of changed files run too. 1 more"},
		{options: options{slice: 0, changed: changed("raft/log.go")}, want: []string{"a", "b", "c"}},
		{options: options{slice: -1, changed: changed("raft/quorum/joint.go")}, want: []string{"b", "c"}, note: "0 more"},
		{options: options{slice: -1, changed: changed("rafts/log.go")}},
		{options: options{slice: -1, only: "^.$", shard: "1/2"}, want: []string{"b", "d"}},
		{options: options{slice: -1, only: "e{2}"}, err: "matches no check"},
		{options: options{slice: -1, only: "("}, err: "-only: error parsing"},
		{options: options{slice: -3}, err: "expected 0 or more"},
		{options: options{slice: -1, shard: "6/7"}, err: "has no check"},
		{options: options{slice: -1, shard: "2/2"}, err: "expected K/N"},
		{options: options{slice: -1, shard: "0/2x"}, err: "expected K/N"},
		{options: options{slice: -1, changed: "missing"}, err: "-changed: open missing"},
	} {
		chosen, note, err := c.choose(all, known)
		if c.err != "" {
			require.ErrorContains(t, err, c.err)
			continue
		}
		require.NoError(t, err)
		require.Equal(t, c.want, names(chosen), "%+v", c.options)
		require.Contains(t, note, c.note)
	}
}

func TestTimes(t *testing.T) {
	known := times{"a": 3, "gone": 4}
	again, err := parseTimes(known.format([]check{{name: "a"}, {name: "new"}}))
	require.NoError(t, err)
	require.Equal(t, times{"a": 3}, again)
	_, err = parseTimes("a 1\nb soon\n")
	require.ErrorContains(t, err, `times.txt:2: "b soon" is not a name and a positive number`)
}

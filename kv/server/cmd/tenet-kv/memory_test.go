package main

import (
	"errors"
	"log/slog"
	"math"
	"runtime/debug"
	"testing"

	"github.com/KimMachineGun/automemlimit/memlimit"
	"github.com/spf13/pflag"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv/server"
	"github.com/tenet-go/tenet/replicated"
)

func TestTheCgroupLimitsTheHeap(t *testing.T) {
	const none = math.MaxInt64
	before := debug.SetMemoryLimit(none)
	defer debug.SetMemoryLimit(before)
	config := server.Config{InMemory: true, Node: replicated.Config{Logger: slog.New(slog.DiscardHandler)}}
	for name, c := range map[string]struct {
		variable string
		err      error
		want     int64
	}{
		"a limit":    {want: 9 << 30},
		"GOMEMLIMIT": {variable: "off", want: none},
		"no limit":   {err: memlimit.ErrNoLimit, want: none},
		"unreadable": {err: errors.New("permission denied"), want: none},
	} {
		t.Setenv("GOMEMLIMIT", c.variable)
		limitMemory(&config, func() (uint64, error) { return 10 << 30, c.err })
		require.Equal(t, c.want, debug.SetMemoryLimit(none), name)
	}
}

func TestTheDefaultCacheFitsTheCgroup(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1)) // -1 only returns the limit
	t.Setenv("GOMEMLIMIT", "")
	for name, c := range map[string]struct {
		args        []string
		limit, want int64
	}{
		"a large cgroup": {limit: 1 << 30, want: server.DefaultCache},
		"a small cgroup": {limit: 256 << 20, want: 64 << 20},
		"--cache":        {args: []string{"--cache=128"}, limit: 256 << 20, want: 128 << 20},
	} {
		config := server.Config{Node: replicated.Config{Logger: slog.New(slog.DiscardHandler)}}
		flags := pflag.NewFlagSet("", pflag.ContinueOnError)
		set := memoryFlags(flags, &config)
		require.NoError(t, flags.Parse(c.args))
		set()
		limitMemory(&config, func() (uint64, error) { return uint64(c.limit), nil })
		require.Equal(t, c.want, config.Cache, name)
	}
}

func TestTheHeapLeavesRoomForTheCache(t *testing.T) {
	require.EqualValues(t, 740, softLimit(1000, 160))
	require.EqualValues(t, 50, softLimit(100, 160))
}

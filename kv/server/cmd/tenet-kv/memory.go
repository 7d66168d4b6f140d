package main

import (
	"errors"
	"os"
	"runtime/debug"
	"slices"

	"github.com/KimMachineGun/automemlimit/memlimit"

	"github.com/tenet-go/tenet/kv/server"
)

// writeBuffers is the most memory that the database's write buffers take.
const writeBuffers = 32 << 20

// limitMemory makes the garbage collector and the default cache respect the limit
// of the process's cgroup. Otherwise the heap grows to up to twice the live data,
// and the kernel kills a server whose data would fit.
func limitMemory(c *server.Config, cgroupLimit func() (uint64, error)) {
	if os.Getenv("GOMEMLIMIT") != "" {
		return
	}
	limit, err := cgroupLimit()
	switch {
	case errors.Is(err, memlimit.ErrNoLimit), errors.Is(err, memlimit.ErrNoCgroup), errors.Is(err, memlimit.ErrCgroupsNotSupported):
	case err != nil:
		c.Node.Logger.Warn("cannot read the memory limit of the cgroup: if there is one, set GOMEMLIMIT", "error", err)
	default:
		if c.Cache == 0 {
			// Even a small store fills the cache in time, with blocks of replaced values.
			c.Cache = min(server.DefaultCache, int64(limit/4))
		}
		soft := softLimit(int64(limit), outsideHeap(c))
		debug.SetMemoryLimit(soft)
		c.Node.Logger.Info("the garbage collector follows the memory limit of the cgroup", "cgroupMiB", limit>>20, "goMiB", soft>>20, "cacheMiB", c.Cache>>20)
	}
}

// softLimit returns the part of a cgroup's limit that is left for the Go runtime.
func softLimit(limit, outside int64) int64 {
	// A tenth is for the program's code, the kernel's buffers, and bursts.
	left := limit - limit/10 - outside
	// If --cache is too large for the cgroup, a tiny limit would not help. It would
	// only keep the collector running all the time.
	return max(left, limit/2)
}

// outsideHeap returns how much memory the Go runtime does not count. With cgo,
// Pebble gets its cache and its write buffers from malloc.
func outsideHeap(c *server.Config) int64 {
	build, ok := debug.ReadBuildInfo()
	if c.InMemory || !ok || !slices.Contains(build.Settings, debug.BuildSetting{Key: "CGO_ENABLED", Value: "1"}) {
		return 0
	}
	return c.Cache + writeBuffers
}

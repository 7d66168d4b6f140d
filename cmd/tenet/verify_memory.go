package main

import (
	"math"
	"os"
	"runtime/debug"
)

const (
	// The default checks keep little memory and make much garbage. So the
	// collector waits until the heap is many times the live data, or until the
	// process reaches a soft limit.
	defaultChecksGCPercent = 1600
	defaultChecksMemory    = 1 << 30
	// selectedChecksMemory is the soft limit with --only, which can select models
	// of medium size.
	selectedChecksMemory = 1536 << 20
)

// tuneCollector configures the garbage collector for the checks, and returns a
// function that undoes this. The user's GOGC and GOMEMLIMIT win.
func (f *verifyFlags) tuneCollector() (restore func()) {
	userLimit := debug.SetMemoryLimit(-1)
	percent, limit := gcPercent, userLimit
	switch {
	case f.deep || userLimit != math.MaxInt64:
	case f.only != "":
		limit = selectedChecksMemory
	default:
		percent, limit = defaultChecksGCPercent, defaultChecksMemory
	}
	debug.SetMemoryLimit(limit)
	if os.Getenv("GOGC") != "" {
		return func() { debug.SetMemoryLimit(userLimit) }
	}
	before := debug.SetGCPercent(percent)
	return func() {
		debug.SetGCPercent(before)
		debug.SetMemoryLimit(userLimit)
	}
}

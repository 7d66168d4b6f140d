package main

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/internal/sysmem"
	"github.com/tenet-go/tenet/tla/check"
)

// storageFlags are the flags of tenet spec check about memory and disk.
type storageFlags struct {
	memory     string
	checkpoint string
	recover    string
	metadir    string

	bytes    int64         // the value of memory
	interval time.Duration // the value of checkpoint
}

// defaultMetadir has the directories of checkpoints, as in TLC.
const defaultMetadir = "states"

// leastHeadroom is the memory that evaluation may always take above --memory.
const leastHeadroom = 16 << 20

func (f *storageFlags) registerStorage(command *cobra.Command) {
	flags := command.Flags()
	flags.StringVar(&f.memory, "memory", "",
		"spill states to disk above this `size`, such as 8GiB (default: half of the memory; 0: never); for TLC, the Java heap")
	flags.StringVar(&f.checkpoint, "checkpoint", "",
		"write a checkpoint at this `interval`, such as 30m, and on an interrupt; a plain number is minutes (0: never)")
	flags.StringVar(&f.recover, "recover", "", "resume from the checkpoint in this `directory`")
	flags.StringVar(&f.metadir, "metadir", "",
		"`directory` for spilled states and for checkpoints (default: the temporary directory, and ./states)")
}

func (f *storageFlags) validateStorage() (err error) {
	if f.bytes, err = parseBytes(cmp.Or(f.memory, "0")); err != nil {
		return fmt.Errorf("--memory %q: expected a size such as 500MB or 8GiB", f.memory)
	}
	interval := cmp.Or(f.checkpoint, "0")
	if _, err := strconv.ParseFloat(interval, 64); err == nil {
		interval += "m"
	}
	if f.interval, err = time.ParseDuration(interval); err != nil || f.interval < 0 {
		return fmt.Errorf("--checkpoint %q: expected an interval such as 30m or 90s, or a number of minutes", f.checkpoint)
	}
	if f.recover != "" && f.checkpoint != "" && f.interval == 0 {
		f.interval = math.MaxInt64 // an interrupt still updates the checkpoint
	}
	return nil
}

// ignoreStorage handles the flags for a check that has no use for them. The
// options that TLC's scripts pass get a warning.
func (f *storageFlags) ignoreStorage(command *cobra.Command, reason string) error {
	if f.recover != "" {
		return errors.New("--recover does not work with " + reason)
	}
	for _, name := range []string{"checkpoint", "metadir"} {
		if command.Flags().Changed(name) {
			command.PrintErrf("warning: --%s has no effect with %s\n", name, reason)
		}
	}
	return nil
}

// limitMemory configures the garbage collector, and returns the memory for states.
func (f *storageFlags) limitMemory() (states int64, restore func()) {
	before := debug.SetMemoryLimit(-1) // from GOMEMLIMIT
	states, heap := f.bytes, before
	switch {
	case f.memory == "":
		available := min(sysmem.Limit(), before)
		states, heap = available/2, available/4*3
	case states > 0 && states < math.MaxInt64/2:
		heap = states + max(states/4, leastHeadroom) // evaluation needs its memory only for a short time
	}
	debug.SetGCPercent(gcPercent)
	debug.SetMemoryLimit(heap)
	return states, func() { debug.SetMemoryLimit(before) }
}

// paceCollector allows garbage in proportion to the part of the heap with pointers,
// until stop is called. The graph for liveness has none and costs the collector
// no time, so a larger graph is no reason to collect less often.
func paceCollector() (stop func()) {
	const leastPercent, scannedPercent = 5, 200
	var stopped atomic.Bool
	var afterCollection func(struct{})
	afterCollection = func(struct{}) {
		if stopped.Load() {
			return
		}
		heap := []metrics.Sample{{Name: "/gc/scan/heap:bytes"}, {Name: "/gc/heap/live:bytes"}}
		metrics.Read(heap)
		percent := scannedPercent * heap[0].Value.Uint64() / max(heap[1].Value.Uint64(), 1)
		debug.SetGCPercent(int(min(max(percent, leastPercent), gcPercent)))
		runtime.AddCleanup(new(*int), afterCollection, struct{}{})
	}
	afterCollection(struct{}{})
	return func() { stopped.Store(true) }
}

// checkpoints creates the directories for the check of a model. As in TLC, each
// check has its own directory, so that no checkpoint is overwritten.
func (f *storageFlags) checkpoints(config string) (c check.Checkpoints, err error) {
	c = check.Checkpoints{Dir: f.recover, Interval: f.interval, Recover: f.recover != ""}
	if f.metadir != "" {
		err = os.MkdirAll(f.metadir, 0o750)
	}
	if f.interval > 0 && !c.Recover && err == nil {
		parent, name := cmp.Or(f.metadir, defaultMetadir), strings.TrimSuffix(filepath.Base(config), filepath.Ext(config))
		if err = os.MkdirAll(parent, 0o750); err == nil {
			c.Dir, err = os.MkdirTemp(parent, name+time.Now().Format("-20060102-150405-"))
		}
	}
	if err != nil {
		return c, fmt.Errorf("%w; choose another directory with --metadir", err)
	}
	return c, nil
}

// removeCheckpointDir removes a directory in which a search has left only its
// lock file.
func removeCheckpointDir(dir string) {
	if left, _ := os.ReadDir(dir); len(left) != 1 || left[0].Name() != "LOCK" {
		return
	}
	// Nothing of value stays if these fail.
	_ = os.Remove(filepath.Join(dir, "LOCK"))
	_ = os.Remove(dir)
	if filepath.Dir(filepath.Clean(dir)) == defaultMetadir {
		_ = os.Remove(defaultMetadir) // only if it is empty
	}
}

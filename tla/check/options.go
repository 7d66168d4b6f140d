package check

import (
	"errors"
	"fmt"
	"io"
	"runtime"
	"time"

	"github.com/tenet-go/tenet/tla/eval"
)

// Options configures a search. The zero value searches all states, on all
// processors.
type Options struct {
	// Workers is the number of goroutines that search, at most MaxWorkers. 0
	// stands for the number of processors. With one worker the order of the
	// search is reproducible.
	Workers int
	// MaxStates ends the search after this number of distinct states; 0 is no
	// limit. The search may find a few more.
	MaxStates int64
	// MaxDepth is the greatest level of states that the search finds. Initial
	// states have level 1. 0 is no limit.
	MaxDepth int
	// MaxDuration ends the search for states after this time, as the end of the
	// context does; 0 is no limit. Liveness is then checked on the states that
	// were expanded, however long that takes.
	MaxDuration time.Duration
	// LivenessAtEnd makes RunTemporal check liveness only when the search has
	// ended, like TLC's -lncheck final. A violation of safety is then always
	// found first.
	LivenessAtEnd bool
	// Memory is approximately how many bytes the search may take for
	// fingerprints, the queue, the parents of states and the graph for liveness;
	// 0 is no limit. What exceeds it goes to temporary files. States with
	// infinite values do not count, because they cannot be written. Nor does the
	// memory of the evaluation, which datum.SetMemoryLimit limits.
	// A counterexample stays in memory too, and so do the fingerprints of one
	// state's successors until that state is expanded. Except on Windows, the
	// files have no name, so even a killed process leaves none behind.
	Memory int64
	// Seed is the seed of random operators such as RandomElement. They give the
	// same results each time they are evaluated for the same state.
	Seed uint64
	// Dir is the directory for temporary files; "" is the system's default.
	Dir string
	// Checkpoints, if its Dir is set, lets the search be resumed by another
	// process.
	Checkpoints Checkpoints
	// Progress is called at intervals, from one goroutine at a time. Interval
	// is the time between two calls; 0 stands for one minute, as in TLC.
	Progress func(Progress)
	Interval time.Duration
	// Out receives the output of Print and PrintT; nil discards it. Only one
	// goroutine writes at a time.
	Out io.Writer
	// Watch, if it is not nil, makes a watcher for each worker. The watchers
	// receive all states and steps.
	Watch func() Watcher
	// Dump, if its To is set, writes the states that are found.
	Dump Dump
}

// Watcher receives the states and steps that a worker finds, except those that
// a constraint excludes. It may use a state only until its method returns.
type Watcher interface {
	// Initial is called for each initial state, each time it is generated.
	Initial(s eval.State)
	// From is called for each distinct state, before its successors are
	// generated. The values of the state do not change until the next call.
	From(s eval.State)
	// Step is called for each successor of that state, each time it is
	// generated, with the index of the action.
	Step(action int, t eval.State)
}

func (o *Options) validate() error {
	var wrong []error
	if o.Workers < 0 || o.Workers > MaxWorkers {
		wrong = append(wrong, fmt.Errorf("%s is %d, expected 0 to %d", "Workers", o.Workers, MaxWorkers))
	}
	for _, field := range []struct {
		name  string
		value int64
	}{{"MaxStates", o.MaxStates}, {"MaxDepth", int64(o.MaxDepth)}, {"Memory", o.Memory}, {"Interval", int64(o.Interval)},
		{"MaxDuration", int64(o.MaxDuration)}, {"Checkpoints.Interval", int64(o.Checkpoints.Interval)}} {
		if field.value < 0 {
			wrong = append(wrong, fmt.Errorf("%s is %d, expected 0 or more", field.name, field.value))
		}
	}
	if c := o.Checkpoints; c.Dir == "" && (c.Recover || c.Interval != 0) {
		wrong = append(wrong, errors.New("Checkpoints.Dir is empty, expected a directory"))
	}
	if o.Checkpoints.Recover && o.Watch != nil {
		wrong = append(wrong, errors.New("Checkpoints.Recover and Watch are set: the watchers would miss the states before the checkpoint"))
	}
	if o.Checkpoints.Recover && o.Dump.To != nil {
		wrong = append(wrong, errors.New("Checkpoints.Recover and Dump are set: the dump would miss the states before the checkpoint"))
	}
	if len(wrong) > 0 {
		return fmt.Errorf("check: options: %w", errors.Join(wrong...))
	}
	return nil
}

// workers returns the number of goroutines that search.
func workers(wanted int) int {
	if wanted == 0 {
		return min(runtime.GOMAXPROCS(0), MaxWorkers)
	}
	return wanted
}

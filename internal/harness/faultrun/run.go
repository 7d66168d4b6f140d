// Package faultrun runs a workload against a cluster of real processes under
// faults and reports the result, for Tenet's own tests. It is the driver that
// the processes packages of all protocols share. Package processtest provides
// the processes and the faults.
package faultrun

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/history"
)

// Config describes the real-process check of a protocol.
type Config struct {
	// Program, Nodes, Ready and Dir are as in [processtest.Options].
	Program    string
	Nodes      int
	Ready, Dir string
	// Time is how long faults are injected, and DeepTime how long in a deep run.
	Time, DeepTime time.Duration
	// Round is the fault time between two checks of a description. 0 means a minute.
	Round time.Duration
	// Blackout ends the run of a description with a power failure, and another check.
	Blackout bool
	// Timeout is how long [Cluster.Expect] waits. 0 means [processtest.HealTime].
	Timeout time.Duration
	// New returns the workload of one run.
	New func() Workload
}

// Workload has the clients and the checks of one run.
type Workload interface {
	// Run starts the nodes, drives the clients, and reports violations to c.
	Run(ctx context.Context, c *Cluster) error
	// Report returns what a run without violations has shown, and its figures.
	// It is called after every run, even if Run was not.
	Report() (string, evidence.Figures)
}

// Cluster is the cluster of a run.
type Cluster struct {
	*processtest.Cluster
	// Config has the effective Time and Timeout of the run.
	Config    Config
	progress  func(format string, args ...any)
	undecided string
}

// Evidence runs the check. The program must begin with [processtest.Main].
func (c Config) Evidence(ctx context.Context, o evidence.Options) evidence.Rung {
	c.Time, c.Timeout = o.Duration(c.Time, c.DeepTime), cmp.Or(c.Timeout, processtest.HealTime)
	w, cluster := c.New(), &Cluster{Config: c, progress: o.Say}
	options := processtest.Options{Program: c.Program, Nodes: c.Nodes, Ready: c.Ready, Seed: o.Seed, Dir: c.Dir}
	report, err := processtest.Run(ctx, options, func(ctx context.Context, nodes *processtest.Cluster) error {
		cluster.Cluster = nodes
		return w.Run(ctx, cluster)
	})
	rung := report.Rung(err)
	summary, figures := w.Report()
	switch {
	case rung.Outcome == evidence.NotRun:
		return rung
	case rung.Outcome == evidence.Holds && cluster.undecided != "":
		rung.Outcome, rung.Result = evidence.Undecided, cluster.undecided
	case rung.Outcome == evidence.Holds:
		rung.Result = summary + "; " + rung.Result
	}
	maps.Copy(rung.Figures, figures)
	return rung
}

// Split divides the fault time into rounds of at most period, and calls round
// with the length of each. It stops early after an error or an undecided check.
func (c *Cluster) Split(ctx context.Context, period time.Duration, round func(time.Duration) error) (err error) {
	for left := c.Config.Time; left > 0 && err == nil && ctx.Err() == nil && c.undecided == ""; left -= period {
		c.reportProgress(c.Config.Time - left)
		err = round(min(left, period))
	}
	return err
}

// Repeat calls round once, and again until the fault time has elapsed.
func (c *Cluster) Repeat(ctx context.Context, round func()) {
	for first := true; ctx.Err() == nil && (first || c.Elapsed() < c.Config.Time); first = false {
		c.reportProgress(c.Elapsed())
		round()
	}
}

func (c *Cluster) reportProgress(elapsed time.Duration) {
	c.progress("real processes: %.0f of %.0f s", elapsed.Seconds(), c.Config.Time.Seconds())
}

// Healed is the event for [Cluster.Expect] at the end of a round of faults.
const Healed = "all faults healed"

// Expect retries check until it returns nil. If that takes longer than the
// configured timeout after event, it reports a violation.
func (c *Cluster) Expect(ctx context.Context, event string, check func(context.Context) error) {
	Expect(ctx, c.Cluster, c.Config.Timeout, event, check)
}

// Expect is [Cluster.Expect] with an explicit timeout.
func Expect(ctx context.Context, c *processtest.Cluster, timeout time.Duration, event string, check func(context.Context) error) {
	if err := processtest.Await(ctx, timeout, check); err != nil {
		c.Violate("%v after %s: %v", timeout, event, err)
	}
}

// Undecided makes the run undecided, and keeps the cluster's directory.
func (c *Cluster) Undecided(why string) {
	c.undecided = why
	c.Keep()
}

// Client returns a client that calls op until its context ends. Between calls
// it sleeps for a random time of up to pause, or up to 20 ms after an error,
// since the node may be down.
func Client(random *rand.Rand, pause time.Duration, op func() error) func(context.Context) {
	return func(ctx context.Context) {
		for ctx.Err() == nil {
			wait := pause
			if op() != nil {
				wait = max(pause, 20*time.Millisecond)
			}
			processtest.Sleep(ctx, processtest.Between(random, 0, wait))
		}
	}
}

// At adds the node ID to an error. It returns nil for nil.
func At(m *processtest.Member, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("node %d: %w", m.ID, err)
}

// SaveHistory writes h as Jepsen EDN to a file in the cluster's directory, and
// returns the file's path.
func SaveHistory(c *processtest.Cluster, name string, h *history.History) (string, error) {
	file, err := os.Create(filepath.Join(c.Dir, name))
	if err != nil {
		return "", err
	}
	return file.Name(), errors.Join(format.Write(file, format.JepsenEDN, h), file.Close())
}

// NoEffect marks err as the error of a request that had no effect.
func NoEffect(err error) error { return fmt.Errorf("%w: %w", processtest.ErrNoEffect, err) }

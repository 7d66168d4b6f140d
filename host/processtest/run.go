package processtest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/check/proctree"
)

// ErrUnsupported means that this system has no signals for pausing processes.
var ErrUnsupported = errors.New("not on this system")

// Options configure [Run].
type Options struct {
	// Program is the name of the program that each node runs.
	Program string
	// Nodes is the number of nodes.
	Nodes int
	// Ready is a request that succeeds once a restarted node serves again.
	Ready string
	// Seed determines the faults.
	Seed uint64
	// Dir is where Run creates the cluster's directory. "" means os.TempDir.
	Dir string
}

// Report is the result of [Run].
type Report struct {
	// Seed is Options.Seed.
	Seed uint64
	// Faults counts the injected faults by name.
	Faults map[string]int
	// Violation describes the check that failed, or is "". If a node has exited
	// or is stuck, the lines after the first quote its log.
	Violation string
	// Evidence is the cluster's directory, with the fault log (faults.log) and
	// the logs and data of the nodes. It is kept after a violation or
	// [Cluster.Keep]. Otherwise it is removed, and Evidence is "".
	Evidence string
}

// Run creates a cluster and calls do, which starts and uses it. The context of
// do ends with the first violation. Run returns an error if it cannot run the
// cluster or ctx ends. All processes have exited when Run returns.
func Run(ctx context.Context, o Options, do func(context.Context, *Cluster) error) (*Report, error) {
	report := &Report{Seed: o.Seed, Faults: map[string]int{}}
	if err := proctree.Supported(); err != nil {
		return report, fmt.Errorf("%w: %w", ErrUnsupported, err)
	}
	if os.Getenv(variable) != "" {
		panic("processtest: Run in a node's process: main or TestMain must begin with processtest.Main")
	}
	dir, err := os.MkdirTemp(o.Dir, "tenet-processes-")
	if err != nil {
		return report, err
	}
	keep, err := report.run(ctx, dir, o, do)
	if err == nil && keep {
		report.Evidence = dir
		return report, nil
	}
	return report, errors.Join(err, os.RemoveAll(dir))
}

// run runs a cluster in a directory, and reports whether to keep the directory.
func (r *Report) run(ctx context.Context, dir string, o Options, do func(context.Context, *Cluster) error) (keep bool, err error) {
	file, err := os.Create(filepath.Join(dir, "faults.log"))
	if err != nil {
		return false, err
	}
	defer func() { _ = file.Close() }() // the log is only informational
	running, end := context.WithCancelCause(ctx)
	defer end(nil)
	c, err := newCluster(dir, o, &notes{time.Now(), file}, end)
	if err != nil {
		return false, err
	}
	c.faults = &counts{of: r.Faults}
	c.Note("seed %d", o.Seed)
	err = do(running, c)
	err = errors.Join(err, c.close())
	var v violation
	if errors.As(context.Cause(running), &v) {
		r.Violation = string(v)
		return true, nil
	}
	return c.keep, cmp.Or(ctx.Err(), err)
}

// Decks returns a shuffled deck for each list of faults. A deck injects each of
// its faults once before it repeats any, even across calls of [Cluster.Suffer].
func (c *Cluster) Decks(lists ...[]Fault) []*Deck {
	decks := make([]*Deck, len(lists))
	for i, faults := range lists {
		decks[i] = &Deck{faults: faults, random: c.Random(uint64(1 + i))}
	}
	return decks
}

// AllDecks returns two decks: all process faults, and all network faults.
func (c *Cluster) AllDecks() []*Deck {
	return c.Decks([]Fault{Kill, PowerFailure, Pause, FullDisk, RollingRestart}, []Fault{OneWayPartition, Partition, SlowLink})
}

// Random returns the random stream with that number for the run's seed. Streams
// are independent. [Cluster.Decks] uses the numbers from 1 up.
func (c *Cluster) Random(which uint64) *rand.Rand {
	return rand.New(rand.NewPCG(c.options.Seed, which))
}

// Suffer injects faults for d while the clients run. It cancels the context of
// the clients when all faults have healed, and waits for them to return.
func (c *Cluster) Suffer(ctx context.Context, d time.Duration, decks []*Deck, clients ...func(context.Context)) {
	asking, stop := context.WithCancel(ctx)
	defer stop()
	var working, failing sync.WaitGroup
	for _, client := range clients {
		working.Go(func() { client(asking) })
	}
	until := time.Now().Add(d)
	for _, deck := range decks {
		failing.Go(func() { deck.run(ctx, c, until) })
	}
	failing.Wait()
	stop()
	working.Wait()
	if ctx.Err() == nil {
		c.Note("all faults healed")
	}
}

// Rounds injects the faults of [Cluster.AllDecks] for d while the clients run.
// After each minute and at the end, it stops the faults and the clients, and
// calls judge. It reports progress to say.
func (c *Cluster) Rounds(ctx context.Context, d time.Duration, say func(format string, args ...any), judge func(), clients ...func(context.Context)) {
	decks := c.AllDecks()
	for left := d; left > 0 && ctx.Err() == nil; left -= time.Minute {
		say("real processes: %.0f of %.0f s", (d - left).Seconds(), d.Seconds())
		c.Suffer(ctx, min(left, time.Minute), decks, clients...)
		judge()
	}
}

// Await retries check until it returns nil. If that takes longer than limit,
// Await returns the last error. If ctx ends first, Await returns nil, because
// the cause is reported elsewhere.
func Await(ctx context.Context, limit time.Duration, check func(context.Context) error) error {
	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	var last error
	for {
		err := check(limited)
		switch {
		case err == nil || ctx.Err() != nil:
			return nil
		case limited.Err() != nil:
			return cmp.Or(last, err) // err may be just the timeout
		}
		last = err
		Sleep(limited, 20*time.Millisecond)
	}
}

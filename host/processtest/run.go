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
)

// ErrUnsupported says that this system has no signals that stop processes.
var ErrUnsupported = errors.New("not on this system")

// Options say what Run starts.
type Options struct {
	// Program is the name of the program that each node runs.
	Program string
	// Nodes is the number of nodes.
	Nodes int
	// Ready is a request that a node answers when it serves again after a restart.
	Ready string
	// Seed is what faults are drawn from.
	Seed uint64
	// Dir is the folder in which Run makes a new folder for the nodes' folders
	// and the evidence. "" is the system's folder for temporary files.
	Dir string
}

// Report says what Run has seen.
type Report struct {
	// Seed is that of the options.
	Seed uint64
	// Faults counts them by name.
	Faults map[string]int
	// Violation says what has happened that must not happen, "" if there was
	// nothing.
	Violation string
	// Evidence is the folder of the cluster, if there was a violation or
	// Cluster.Keep was called. It has the log of the faults (faults.log), those of
	// the nodes, and their data. "" means that it was removed.
	Evidence string
}

// Run makes a cluster and lets do start and use it. Its error says why it could
// not, or that the context has ended. All processes have ended when it returns.
// The context of do ends with the first violation.
func Run(ctx context.Context, o Options, do func(context.Context, *Cluster) error) (*Report, error) {
	report := &Report{Seed: o.Seed, Faults: map[string]int{}}
	if supported != nil {
		return report, fmt.Errorf("%w: %w", ErrUnsupported, supported)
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

// run runs a cluster in a folder, and reports whether to keep the folder.
func (r *Report) run(ctx context.Context, dir string, o Options, do func(context.Context, *Cluster) error) (keep bool, err error) {
	file, err := os.Create(filepath.Join(dir, "faults.log"))
	if err != nil {
		return false, err
	}
	defer func() { _ = file.Close() }() // notes for people: an error does not matter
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

// Decks lets the faults of each list happen in a random order. Each happens once
// before any of its list is repeated, also if Suffer is called several times.
func (c *Cluster) Decks(lists ...[]Fault) []*Deck {
	decks := make([]*Deck, len(lists))
	for i, faults := range lists {
		decks[i] = &Deck{faults: faults, random: c.Random(uint64(1 + i))}
	}
	return decks
}

// AllDecks returns two decks: all faults of nodes, and all faults of the network.
func (c *Cluster) AllDecks() []*Deck {
	return c.Decks([]Fault{Kill, PowerFailure, Pause, FullDisk, RollingRestart}, []Fault{OneWayPartition, Partition, SlowLink})
}

// Random returns a source of random numbers. Sources of other numbers are
// independent of it; Decks uses those from 1.
func (c *Cluster) Random(which uint64) *rand.Rand {
	return rand.New(rand.NewPCG(c.options.Seed, which))
}

// Suffer has faults for a time, while clients work. The context of the clients
// ends when all faults are over, and Suffer returns when they do.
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
		c.Note("all faults are over")
	}
}

// Rounds has the faults of AllDecks for a time, while clients work. After each
// minute of them, and at the end, faults and clients stop, and it calls judge. It
// tells say how far it is.
func (c *Cluster) Rounds(ctx context.Context, d time.Duration, say func(format string, args ...any), judge func(), clients ...func(context.Context)) {
	decks := c.AllDecks()
	for left := d; left > 0 && ctx.Err() == nil; left -= time.Minute {
		say("real processes: %.0f of %.0f s", (d - left).Seconds(), d.Seconds())
		c.Suffer(ctx, min(left, time.Minute), decks, clients...)
		judge()
	}
}

// Await calls check again and again until it returns nil, and returns its last
// error if that takes longer than limit. If the context ends before, it returns
// nil: whoever has ended it knows why.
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
			return cmp.Or(last, err) // err may only say that the time is over
		}
		last = err
		Sleep(limited, 20*time.Millisecond)
	}
}

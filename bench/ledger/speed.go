package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime/pprof"
	"strconv"
	"sync"
	"time"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/bench/internal/drive"
	"github.com/tenet-go/tenet/bench/internal/hashicorpcluster"
	"github.com/tenet-go/tenet/bench/internal/tenetcluster"
	"github.com/tenet-go/tenet/examples/ledger"
	"github.com/tenet-go/tenet/internal/loopback"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

// cluster is three nodes in this process. read calls f with the leader's ledger,
// after that has committed all acknowledged commands.
type cluster struct {
	io.Closer
	do   doer
	read func(f func(*ledger.Ledger)) error
}

type starter func(ctx context.Context, dir string, next func() *ledger.Ledger) (cluster, error)

func startTenet(ctx context.Context, dir string, next func() *ledger.Ledger) (cluster, error) {
	c, err := tenetcluster.StartWith(ctx, func(c *replicated.Config) { c.CommitDelay = ledger.CommitDelay }, dir, loopback.Addresses, next)
	if err != nil {
		return cluster{}, err
	}
	return cluster{c, c.Leader.Do, func(f func(*ledger.Ledger)) error { return c.Leader.Read(ctx, func() { f(c.App) }) }}, nil
}

func hashicorp(delay time.Duration) starter {
	return func(ctx context.Context, dir string, next func() *ledger.Ledger) (cluster, error) {
		c, err := hashicorpcluster.Start(ctx, dir, loopback.Addresses, func() *fsm { return &fsm{ledger: next(), delay: delay} })
		if err != nil {
			return cluster{}, err
		}
		return cluster{c, func(_ context.Context, command string) (string, error) {
			future := c.Leader.Apply([]byte(command), 0)
			if err := future.Error(); err != nil {
				return "", err
			}
			return future.Response().(string), nil
		}, func(f func(*ledger.Ledger)) error {
			c.App.mu.Lock()
			defer c.App.mu.Unlock()
			err := c.App.ledger.Commit(nil)
			f(c.App.ledger)
			return err
		}}, nil
	}
}

// fsm is the ledger as a raft.BatchingFSM. It stores the applied index with each
// commit. With a delay, it commits only if the last commit is that old.
type fsm struct {
	mu        sync.Mutex
	ledger    *ledger.Ledger
	delay     time.Duration
	committed time.Time
}

var _ raft.BatchingFSM = (*fsm)(nil)

func (f *fsm) Apply(log *raft.Log) any { return f.ApplyBatch([]*raft.Log{log})[0] }

func (f *fsm) ApplyBatch(logs []*raft.Log) []any {
	f.mu.Lock()
	defer f.mu.Unlock()
	calls, results := make([]rsm.Call, len(logs)), make([]any, len(logs))
	for i, log := range logs {
		if log.Type == raft.LogCommand {
			calls[i] = rsm.Call{Index: log.Index, Command: string(log.Data)}
		}
	}
	err := f.ledger.ApplyBatch(calls)
	if err == nil && time.Since(f.committed) >= f.delay {
		err = f.ledger.Commit([]rsm.Record{{Value: strconv.FormatUint(logs[len(logs)-1].Index, 10)}})
		f.committed = time.Now()
	}
	if err != nil {
		panic(err) // an FSM cannot report a failure
	}
	for i, call := range calls {
		results[i] = call.Result
	}
	return results
}

// A run ends before hashicorp/raft's first snapshot, which is after two minutes.
func (*fsm) Snapshot() (raft.FSMSnapshot, error) { return nil, errors.ErrUnsupported }
func (*fsm) Restore(io.ReadCloser) error         { return errors.ErrUnsupported }

// speed prints the throughput of each system.
func speed(ctx context.Context, out io.Writer, dir string, d time.Duration, profile string) error {
	table := "| clients | system | commands/s | p50 (ms) | p99 (ms) | CPU (µs/command) | Tenet is faster by |\n|---|---|---|---|---|---|---|\n"
	for _, clients := range []int{16, 256} {
		var tenet float64
		for i, system := range []struct {
			name  string
			start starter
		}{{"Tenet", startTenet}, {"hashicorp/raft", hashicorp(0)}, {"hashicorp/raft, delayed commits", hashicorp(ledger.CommitDelay)}} {
			fmt.Fprintf(os.Stderr, "%s, %d clients\n", system.name, clients)
			file := ""
			if i == 0 && profile != "" {
				file = fmt.Sprint(profile, ".", clients)
			}
			r, cpu, err := measure(ctx, filepath.Join(dir, fmt.Sprint(clients, "-", i)), system.start, clients, d, file)
			if err != nil {
				return fmt.Errorf("%s: %w", system.name, err)
			}
			ratio := fmt.Sprintf("%.1f×", tenet/r.rate())
			if i == 0 {
				tenet, ratio = r.rate(), ""
			}
			table += fmt.Sprintf("| %d | %s | %.0f | %.1f | %.1f | %.0f | %s |\n",
				clients, system.name, r.rate(), r.ms(50), r.ms(99), cpu.Seconds()*1e6/float64(len(r.took)), ratio)
		}
	}
	_, err := io.WriteString(out, table)
	return err
}

// measure runs a load on a new cluster, and checks the balances.
func measure(ctx context.Context, dir string, start starter, clients int, d time.Duration, profile string) (r result, cpu time.Duration, err error) {
	if err := os.Mkdir(dir, 0o700); err != nil {
		return r, 0, err
	}
	var ledgers []*ledger.Ledger
	for i := range 3 {
		l, failed := ledger.Open(filepath.Join(dir, fmt.Sprint(i, ".db")))
		if failed != nil {
			return r, 0, failed
		}
		defer func() { err = errors.Join(err, l.Close()) }() //nolint:gocritic // all are open until the end
		ledgers = append(ledgers, l)
	}
	c, err := start(ctx, dir, func() (l *ledger.Ledger) {
		l, ledgers = ledgers[0], ledgers[1:]
		return l
	})
	if err != nil {
		return r, 0, err
	}
	defer func() { err = errors.Join(err, c.Close()) }()
	warm, err := load(ctx, clients, c.do, lasting(d/8))
	if err != nil {
		return r, 0, err
	}
	if profile != "" {
		file, failed := os.Create(profile)
		if failed != nil {
			return r, 0, failed
		}
		defer func() { pprof.StopCPUProfile(); err = errors.Join(err, file.Close()) }()
		if err := pprof.StartCPUProfile(file); err != nil {
			return r, 0, err
		}
	}
	before := drive.CPU()
	if r, err = load(ctx, clients, c.do, lasting(d)); err != nil {
		return r, 0, err
	}
	cpu, total := drive.CPU()-before, 0
	err = c.read(func(l *ledger.Ledger) {
		for i := range accounts {
			balance, _ := l.Balance(account(i)) // an error makes the total wrong
			total += int(balance)
		}
	})
	if want := len(warm.took) + len(r.took); err == nil && total != want {
		err = fmt.Errorf("the balances add up to %d, expected %d", total, want)
	}
	return r, cpu, err
}

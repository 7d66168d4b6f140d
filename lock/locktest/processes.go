package locktest

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/digits"
	locks "github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/replicated"
)

// program is what the real processes run: a node, and a client of it.
var program = processtest.Register("lock", func(s *processtest.Settings) (processtest.Node, error) {
	service := locks.NewService()
	n, err := replicated.Start(context.Background(), service, replicated.Config{
		ID: s.ID, Cluster: "tenet verify", Listen: s.Listen, Peers: s.Peers, Folder: s.Folder, Network: s.Network, Logger: s.Logger,
		ElectionTimeout: 200 * time.Millisecond, SnapshotBytes: 8 << 10, SegmentBytes: 64 << 10, // so that nodes start from snapshots
	})
	if err != nil {
		return nil, err
	}
	l, err := locks.New(service.At(n), locks.Config{TTL: 2 * time.Second})
	return &process{n, l, filepath.Join(s.Dir, "tokens")}, err
})

// process is a node in its process.
type process struct {
	*replicated.Node
	locks *locks.Locks
	// tokens is a file to which all holders append their tokens.
	tokens string
}

// askReady is the one request that is not the name of a lock.
const askReady = "ready"

// Ask takes a lock, appends its token to the file, and reads the file a moment
// later. If it has the lock even then, its token must be above all others: else
// two have held the lock at once, or tokens have begun anew. The answer says what
// is wrong, or is empty.
func (p *process) Ask(ctx context.Context, name string) (string, error) {
	if name == askReady {
		return "", p.Read(ctx, func() {})
	}
	held, err := p.locks.Lock(ctx, name)
	if err != nil {
		return "", err
	}
	own := binary.BigEndian.AppendUint64(nil, uint64(held.Token()))
	all, err := p.sign(ctx, own)
	notBelow := 0
	for token := range slices.Chunk(all, len(own)) {
		if bytes.Compare(token, own) >= 0 {
			notBelow++
		}
	}
	if notBelow > 1 && held.Context().Err() == nil {
		return fmt.Sprintf("has the lock with token %d, and somebody has had it with that or a higher one", held.Token()), nil
	}
	return "", errors.Join(err, held.Unlock(ctx))
}

// sign appends a token to the file, and returns what the file has a moment later.
func (p *process) sign(ctx context.Context, token []byte) ([]byte, error) {
	f, err := os.OpenFile(p.tokens, os.O_RDWR|os.O_APPEND|os.O_CREATE, 0o600)
	if err != nil {
		return nil, err
	}
	_, written := f.Write(token)
	processtest.Sleep(ctx, 5*time.Millisecond)
	all, err := io.ReadAll(io.NewSectionReader(f, 0, 1<<40))
	return all, errors.Join(written, err, f.Close())
}

// processes are three real processes that compete for a lock under faults.
type processes struct {
	time time.Duration
	dir  string
	// name is that of the lock for which a node asks.
	name func(*processtest.Member) string
}

func oneLock(*processtest.Member) string { return "one" }

func (p processes) evidence(ctx context.Context, o evidence.Options) evidence.Rung {
	p.time = o.Duration(p.time, 10*time.Minute)
	o.Say("real processes: %v of faults", p.time)
	var taken [3]int // by each node's client
	take := func(ctx context.Context, m *processtest.Member) error {
		wrong, err := m.Ask(ctx, p.name(m))
		if wrong != "" {
			m.Violate("node %d %s", m.ID, wrong)
		} else if err == nil {
			taken[m.ID-1]++
		}
		return err
	}
	report, err := processtest.Run(ctx, processtest.Options{Program: program, Nodes: len(taken), Ready: askReady, Seed: o.Seed, Dir: p.dir}, func(ctx context.Context, c *processtest.Cluster) error {
		p.compete(ctx, c, take)
		return nil
	})
	rung := report.Rung(err)
	if rung.Outcome == evidence.Holds {
		rung.Result = fmt.Sprintf("3 nodes took a lock %s times, one at a time and with growing tokens; %s; served after healing", digits.Grouped(taken[0]+taken[1]+taken[2]), rung.Result)
	}
	return rung
}

// compete has each node take the lock before, during and after the faults.
func (p processes) compete(ctx context.Context, c *processtest.Cluster, take func(context.Context, *processtest.Member) error) {
	served := func() {
		for _, m := range c.Members {
			if err := processtest.Await(ctx, processtest.HealTime, func(ctx context.Context) error { return take(ctx, m) }); err != nil {
				c.Violate("without faults, node %d does not get the lock within %v: %v", m.ID, processtest.HealTime, err)
			}
		}
	}
	var clients []func(context.Context)
	for _, m := range c.Members {
		clients = append(clients, func(ctx context.Context) {
			for ctx.Err() == nil {
				if take(ctx, m) != nil {
					processtest.Sleep(ctx, 20*time.Millisecond) // the node may be down
				}
			}
		})
	}
	c.Start(ctx)
	served()
	c.Suffer(ctx, p.time, c.Decks(
		[]processtest.Fault{processtest.Kill, processtest.PowerFailure, processtest.Pause, processtest.RollingRestart},
		[]processtest.Fault{processtest.OneWayPartition, processtest.Partition, processtest.SlowLink},
	), clients...)
	served()
}

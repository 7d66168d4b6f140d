package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"time"

	"github.com/tenet-go/tenet/bench/internal/drive"
	"github.com/tenet-go/tenet/internal/loopback"
	kvcluster "github.com/tenet-go/tenet/kv/cluster"
	shard "github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// This file runs each node of a kv/cluster in its own process, which reads
// orders from its standard input and writes a report for each.

// nodeVariable holds the nodeConfig of a node's process.
const nodeVariable = "TENET_BENCH_NODE"

type nodeConfig struct {
	ID           machine.NodeID
	Peers        replicated.Peers
	Dir, Profile string
	// Factor is 0 in a static store. Keys are divided evenly among Shards.
	Factor, Keys, Shards int
}

// order is what a node should do. The zero order only requests a report.
type order struct {
	// Fill puts all keys, and Count counts those that the node stores.
	Fill, Count bool
	// Clients put random keys for Turn. Rate is as in load.
	Clients int
	Rate    float64
	Turn    time.Duration
	// Split and Move rearrange the shard of the middle key, while one client puts.
	Split bool
	Move  []machine.NodeID
}

type report struct {
	CPU       time.Duration
	Layout    shard.Layout
	Keys      int
	Latencies [][]time.Duration
}

// runIfNode does not return if this process is a node.
func runIfNode() {
	text, isNode := os.LookupEnv(nodeVariable)
	if !isNode {
		return
	}
	var c nodeConfig
	err := json.Unmarshal([]byte(text), &c)
	if err == nil {
		err = c.serve(context.Background())
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "node %d: %v\n", c.ID, err)
		os.Exit(1)
	}
	os.Exit(0) // the data directory is discarded, so the node needs no shutdown
}

// serve executes orders until the standard input is closed.
func (c *nodeConfig) serve(ctx context.Context) error {
	keys := slices.Sorted(slices.Values(keyNames(c.Keys)))
	config := kvcluster.Config{Config: replicated.Config{ID: c.ID, Peers: c.Peers, Dir: c.Dir}, ReplicationFactor: c.Factor, ShardBytes: -1}
	for i := 1; i < c.Shards; i++ {
		config.Splits = append(config.Splits, keys[i*c.Keys/c.Shards])
	}
	node, err := kvcluster.Start(ctx, config)
	if err != nil {
		return err
	}
	return profiled(c.Profile, func() error {
		for in, out := json.NewDecoder(os.Stdin), json.NewEncoder(os.Stdout); ; {
			var o order
			if err := in.Decode(&o); errors.Is(err, io.EOF) {
				return nil
			} else if err != nil {
				return err
			}
			r, err := o.execute(ctx, node.Shards(), keys)
			r.Layout, r.CPU = node.Shards().Layout(), drive.CPU()
			if err := errors.Join(err, out.Encode(r)); err != nil {
				return err
			}
		}
	})
}

func (o *order) execute(ctx context.Context, shards *shard.Store, keys []string) (r report, err error) {
	at := strong{shards.Strong()}
	put := func(ctx context.Context, _ int) error { return at.put(ctx, keys[rand.IntN(len(keys))]) }
	switch middle := keys[len(keys)/2]; {
	case o.Fill:
		shuffled := rand.Perm(len(keys)) // or the policy would move the first shards
		err = drive.Share(512, len(keys), func(_, i int) error { return at.put(ctx, keys[shuffled[i]]) })
	case o.Count:
		for _, replica := range shards.Replicas() {
			r.Keys += replica.Keys
		}
	case o.Clients > 0:
		r.Latencies, err = load{clients: o.Clients, rate: o.Rate, call: put}.latencies(ctx, o.Turn)
	case o.Split:
		r.Latencies, err = during(ctx, put, func() error { return shards.Split(ctx, middle) })
	case o.Move != nil:
		r.Latencies, err = during(ctx, put, func() error { return shards.Move(ctx, middle, o.Move...) })
	}
	return r, err
}

// during makes one call after the other while f runs, and one more after it.
func during(ctx context.Context, call func(context.Context, int) error, f func() error) (_ [][]time.Duration, err error) {
	done := make(chan error, 1)
	go func() { done <- f() }()
	var latencies []time.Duration
	for last := false; !last && err == nil; {
		last = len(done) > 0
		began := time.Now()
		err = call(ctx, 0)
		latencies = append(latencies, time.Since(began))
	}
	return [][]time.Duration{latencies}, errors.Join(err, <-done)
}

// process is a node's process, as its parent sees it.
type process struct {
	*exec.Cmd
	orders  io.WriteCloser
	reports *json.Decoder
}

func startProcess(c nodeConfig) (*process, error) {
	program, err := os.Executable()
	if err != nil {
		return nil, err
	}
	text, err := json.Marshal(c)
	if err != nil {
		return nil, err
	}
	p := &process{Cmd: exec.Command(program)}
	p.Env, p.Stderr = append(os.Environ(), nodeVariable+"="+string(text)), os.Stderr
	if p.orders, err = p.StdinPipe(); err != nil {
		return nil, err
	}
	out, err := p.StdoutPipe()
	if err != nil {
		return nil, err
	}
	p.reports = json.NewDecoder(out)
	return p, p.Start()
}

// do executes an order. It kills the process if ctx ends or time is up.
func (p *process) do(ctx context.Context, o order) (r report, err error) {
	ctx, cancel := context.WithTimeout(ctx, o.Turn+patience)
	defer cancel()
	defer context.AfterFunc(ctx, func() { _ = p.Process.Kill() })() // it fails only if the process has ended
	if err = json.NewEncoder(p.orders).Encode(o); err == nil {
		err = p.reports.Decode(&r)
	}
	return r, errors.Join(err, context.Cause(ctx))
}

// processes are the nodes of a cluster, by ID.
type processes []*process

// withProcesses starts a cluster, puts all keys, calls f, and stops the cluster.
func (b *bench) withProcesses(ctx context.Context, nodes int, c nodeConfig, f func(processes) error) (err error) {
	listen, err := loopback.Addresses(nodes)
	if err != nil {
		return err
	}
	c.Peers = replicated.Peers{}
	for i, address := range listen {
		c.Peers[machine.NodeID(i+1)] = address
	}
	dir, err := os.MkdirTemp(b.dir, "processes")
	if err != nil {
		return err
	}
	var ps processes
	defer func() { err = errors.Join(err, ps.stop(), os.RemoveAll(dir)) }()
	for _, c.ID = range c.Peers.IDs() {
		if c.Dir = filepath.Join(dir, fmt.Sprint(c.ID)); b.profile != "" {
			c.Profile = fmt.Sprint(b.profile, ".", c.ID)
		}
		p, err := startProcess(c)
		if err != nil {
			return err
		}
		ps = append(ps, p)
	}
	placed := func(l shard.Layout) bool { return settled(l, c.Factor) }
	if err := ps.await(ctx, placed); err != nil {
		return err
	}
	if _, err := ps[0].do(ctx, order{Fill: true}); err != nil {
		return fmt.Errorf("put %d keys: %w", c.Keys, err)
	}
	if err := ps.await(ctx, placed); err != nil {
		return err
	}
	return f(ps)
}

func (ps processes) stop() (err error) {
	for _, p := range ps {
		err = errors.Join(err, p.orders.Close())
	}
	for _, p := range ps {
		err = errors.Join(err, p.Wait())
	}
	return err
}

// do gives all nodes the same order.
func (ps processes) do(ctx context.Context, o order) ([]report, error) {
	reports := make([]report, len(ps))
	return reports, drive.Together(ctx, len(ps), func(ctx context.Context, i int) (err error) {
		reports[i], err = ps[i].do(ctx, o)
		return err
	})
}

// await waits until ok accepts the map of each node.
func (ps processes) await(ctx context.Context, ok func(shard.Layout) bool) error {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	for {
		reports, err := ps.do(ctx, order{})
		if err != nil || !slices.ContainsFunc(reports, func(r report) bool { return !ok(r.Layout) }) {
			return err
		}
		if err := drive.Sleep(ctx, 20*poll); err != nil {
			return fmt.Errorf("wait for the shards to be placed: %w", err)
		}
	}
}

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/tenet-go/tenet/internal/loopback"
	"github.com/tenet-go/tenet/lock/client"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// call is what is measured.
type call func(context.Context) error

// workload is a service with one kind of call.
type workload struct {
	name  string
	start func(context.Context, replicated.Config) (*replicated.Node, call, error)
}

var workloads = []workload{
	{"Do of replicated", startEcho},
	{"Lock and Unlock", startLocks},
}

// echo is an application without a state.
type echo struct{}

func (echo) Apply(_ uint64, command string) string { return command }
func (echo) Snapshot() io.WriterTo                 { return strings.NewReader("") }

func (echo) Restore(r io.Reader) error {
	_, err := io.Copy(io.Discard, r)
	return err
}

func startEcho(ctx context.Context, c replicated.Config) (*replicated.Node, call, error) {
	node, err := replicated.Start(ctx, echo{}, c)
	return node, func(ctx context.Context) error {
		_, err := node.Do(ctx, "command")
		return err
	}, err
}

func startLocks(ctx context.Context, c replicated.Config) (*replicated.Node, call, error) {
	service := client.NewService()
	node, err := replicated.Start(ctx, service, c)
	if err != nil {
		return nil, nil, err
	}
	locks, err := client.New(service.At(node), client.Config{})
	return node, func(ctx context.Context) error {
		held, err := locks.Lock(ctx, "name")
		if err != nil {
			return err
		}
		return held.Unlock(ctx)
	}, err
}

// cluster has the nodes that have started, and the call at each.
type cluster struct {
	nodes map[machine.NodeID]*replicated.Node
	calls map[machine.NodeID]call
}

// startCluster returns a cluster that must be stopped, also with an error.
func startCluster(ctx context.Context, w workload, dir string) (cluster, error) {
	c := cluster{map[machine.NodeID]*replicated.Node{}, map[machine.NodeID]call{}}
	addresses, err := loopback.Addresses(3)
	if err != nil {
		return c, err
	}
	peers := replicated.Peers{1: addresses[0], 2: addresses[1], 3: addresses[2]}
	for id := range peers {
		node, call, err := w.start(ctx, replicated.Config{ID: id, Peers: peers, Dir: filepath.Join(dir, fmt.Sprint(id))})
		if node != nil {
			c.nodes[id] = node
		}
		if err != nil {
			return c, err
		}
		c.calls[id] = call
	}
	return c, nil
}

// callAtLeader makes its result's first call, which opens the sessions.
func (c cluster) callAtLeader(ctx context.Context) (call, error) {
	if err := c.calls[1](ctx); err != nil { // it waits for the election
		return nil, err
	}
	leader, _ := c.nodes[1].Leader()
	call := c.calls[leader]
	if call == nil {
		return nil, errors.New("node 1 knows no leader after a call")
	}
	return call, call(ctx)
}

func (c cluster) stop(ctx context.Context) {
	for _, node := range c.nodes {
		_ = node.Close(ctx) // its data is thrown away
	}
}

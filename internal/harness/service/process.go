package service

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated"
)

// Process is the environment of a node, a tool, or a program outside the cluster.
type Process struct {
	// Scheduler is nil outside the simulator.
	*sched.Scheduler
	Settings Settings
	// Config has no ID and no Folder outside the cluster.
	Config replicated.Config
	// Database is where an application keeps its own files. It can be lost alone.
	Database disk.Folder
	// Report passes an event to Workload.Observe, even if the process is killed
	// right afterwards. Events arrive in order, and before any later response.
	Report func(event any)
	// Compute takes the time of one step of the application, such as Apply. That is
	// none, unless a driver makes the application the bottleneck.
	Compute func()
	// StartTimeout, unless it is 0, is when the program gives up on its start.
	StartTimeout time.Duration
}

// Starting returns the context for the start of a node.
func (p *Process) Starting() (context.Context, context.CancelFunc) {
	if p.StartTimeout == 0 {
		return context.WithCancel(context.Background())
	}
	return p.WithTimeout(context.Background(), p.StartTimeout)
}

// Node is a running node.
type Node interface {
	// Shutdown, Done and Err are those of tenet.Service.
	Shutdown(context.Context) error
	Done() <-chan struct{}
	Err() error
	// Health returns nil if the node tells an operator that it is ready and has no
	// problem. It uses only the public API.
	Health(context.Context) error
}

// Remote is a connection from outside the cluster.
type Remote interface{ Close() error }

// Addresses returns those of Config.Peers, in a random order.
func (p *Process) Addresses() []string {
	all := slices.Sorted(maps.Values(p.Config.Peers))
	p.Rand().Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all
}

// NodeConfig returns Process.Config for a service that takes a name. A named node
// finds its ID and its peers by itself, so only the harness may know them.
func NodeConfig(c replicated.Config) replicated.Config {
	if c.Naming.Name != "" {
		c.ID, c.Peers = 0, nil
	}
	return c
}

// HostConfig returns the configuration of a host that stops with its only group.
func (p *Process) HostConfig() host.Config {
	c := p.Config
	return host.Config{
		ID: c.ID, Cluster: cmp.Or(c.Cluster, "tenet"), Listen: cmp.Or(c.Listen, c.Peers[c.ID]), Peers: c.Peers, Join: c.Join,
		SegmentBytes: c.SegmentBytes, Logger: c.Logger, Folder: c.Folder, Network: c.Network, Dedicated: true,
	}
}

// Problems returns the problems that a node reports as an error, or nil for none.
func Problems(problems []string) error {
	if len(problems) == 0 {
		return nil
	}
	return errors.New(strings.Join(problems, "; "))
}

// OpenProblems returns the problems of a node that must end after a fault. Two reports of
// what the node has survived last until its restart: a corruption, and an undecodable
// command whose record a crash has lost.
func OpenProblems(status replicated.Status) []string {
	status.Log.Corrupt = false
	return slices.DeleteFunc(status.Problems(), func(problem string) bool {
		return status.Skipped > 0 && strings.HasPrefix(problem, "the node has skipped")
	})
}

// LogHealth is Node.Health for the groups of a service on package replicated.
func LogHealth(ctx context.Context, groups ...*replicated.Node) error {
	for _, g := range groups {
		if err := g.Ready(ctx); err != nil {
			return err
		}
		status, err := g.Status()
		if err := cmp.Or(err, Problems(OpenProblems(status))); err != nil {
			return err
		}
	}
	return nil
}

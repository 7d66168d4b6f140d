package client

import (
	"context"

	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/private"
	events "github.com/tenet-go/tenet/internal/tap"
	"github.com/tenet-go/tenet/kv/shard"
)

// tap lets Tenet's simulator check and disturb the inner steps of a store. A
// simulated network implements it. In production it is nil.
type tap interface {
	// Apply applies a command to a replica of a shard.
	Apply(number int, s *shard.State, index uint64, command string) string
	// Redirected gets each directory that a replica computes or restores.
	Redirected(directory any)
	// Publishing gets each directory before the process uses it, and may wait.
	Publishing(ctx context.Context, directory any)
	// Propose calls do at most once. It may wait and fail as a log would.
	Propose(ctx context.Context, c shard.Command, do func(context.Context) (string, error)) (string, error)
}

// listener watches a shard's machines of package twopc.
type listener = events.Listener

// ReportTo implements events.Reporter.
func (r *replica) ReportTo(key private.Key, l listener) {
	r.listener = l
	r.state.ReportTo(key, l)
}

// proposer is a replicated.Node or a replicated.Client.
type proposer interface {
	Do(ctx context.Context, command string) (string, error)
}

// propose applies a command of a shard or of the directory, exactly once.
func propose(ctx context.Context, t tap, log proposer, c shard.Command) (string, error) {
	command := encode(c)
	do := func(ctx context.Context) (string, error) {
		result, err := log.Do(ctx, command)
		return result, outcome.Step(err)
	}
	if t == nil {
		return do(ctx)
	}
	return t.Propose(ctx, c, do)
}

// remoteWrites counts the writes to remote shards that are in progress. It takes
// no lock, so it is only for sched.Scheduler.Track.
func (s *Store) remoteWrites() (count int) {
	for _, r := range s.table.Load().routes {
		count += r.users
	}
	return count
}

package kvtest

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
)

// Config describes what is explored: replicas of a store with the keys "a" and "b"
// and one lease, and its clients.
type Config struct {
	// Replicas is the number of nodes: 1, 2, 3...
	Replicas int
	// Commands has for each entry of the log the Names of the commands that it may
	// have.
	Commands [][]string
	// Watched is what the watcher is told of. If it is zero, there is no watcher.
	Watched kv.Span
	// Reading says that there is a reader.
	Reading bool
	// SnapshotAt are the indexes of the log at which snapshots may be taken.
	SnapshotAt []int
	// Crashes is how often the nodes other than the LogNode may crash, in all.
	Crashes int
	// Situations are those that must be reached, such as Expired.
	Situations []string
	// NewState returns an empty state for a replica. nil means kv.NewState.
	NewState func() *kv.State
}

// System validates the configuration, and returns the system to explore.
func System(c Config) (*explore.System, error) {
	var wrong bounds.Problems
	wrong.Require(c.Replicas > 0, "there are %d replicas, expected at least 1", c.Replicas)
	for _, name := range slices.Concat(c.Commands...) {
		wrong.Require(slices.Contains(Names, name), "unknown command %q, expected one of %q", name, Names)
	}
	for _, name := range c.Situations {
		wrong.Require(situations[name] != nil, "unknown reachability goal %q", name)
	}
	if wrong != nil {
		return nil, fmt.Errorf("kvtest: %w", wrong.Err())
	}
	return &explore.System{
		Name: "kv", Bounds: c, Protocol: protocol{&c}, Nodes: c.nodes(), Ghost: newGhost(&c),
		Faults: explore.Faults{Crashes: c.Crashes, Crashing: c.nodes()[1:]},
		// The network of a search keeps each message, so none has to be sent again.
		Guard:       func(_ *explore.Node, e explore.Event) bool { return e.Kind != explore.Fire },
		Properties:  properties(&c),
		Abstraction: abstraction(),
	}, nil
}

func (c Config) nodes() []machine.NodeID { return bounds.Nodes(LogNode, c.Replicas) }

// String describes the bounds.
func (c Config) String() string {
	kinds := slices.Compact(slices.Sorted(slices.Values(slices.Concat(c.Commands...))))
	t := bounds.Text{bounds.Count(c.Replicas, "replica"), fmt.Sprintf("2 keys, logs of %d commands of %d kinds", len(c.Commands), len(kinds))}
	t.Addf(c.Reading, "a reader")
	t.Addf(c.Watched != kv.Span{}, "a watcher")
	t.Addf(c.SnapshotAt != nil, "snapshots at indexes %v", c.SnapshotAt)
	return t.Join(bounds.Crashes(c.Crashes, bounds.Nodes(LogNode+1, c.Replicas-1)))
}

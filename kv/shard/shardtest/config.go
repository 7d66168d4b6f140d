package shardtest

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
)

// Config describes what is explored. The shards are the nodes 10, 20, 30..., and
// shard 10 has the keys 11 to 19. The transactions are the nodes 1, 2, 3..., from
// old to young. Each writes its own number.
type Config struct {
	// Shards is how many there are, 1 to 9.
	Shards int
	// Programs are the transactions, 1 to 9 of them.
	Programs []Program
	// Helpers is the maximum number of concurrent recovery tasks per shard.
	Helpers int
	// MaxEpoch is the last epoch of its home in which a transaction is tried again.
	MaxEpoch uint64
	// Crashes is how many drivers may die.
	Crashes int
	// Shows names the required reachability goals.
	Shows []string
}

// Kind is a kind of transaction.
type Kind string

// The kinds.
const (
	Txn  Kind = "txn"
	View Kind = "view"
	// Snapshot is a view whose first attempt has failed in era 0, before any
	// transaction had returned. It saves a search the steps of that attempt.
	Snapshot Kind = "snapshot"
)

// Program is the function of a transaction: it reads keys in this order, and then
// writes.
type Program struct {
	Kind          Kind
	Reads, Writes []int
	// together is how many of the last reads are made in one call.
	together int
	// stale are the shards, such as 10, at which its tentative reads find a replica
	// that has applied nothing.
	stale []int
}

func (p Program) String() string {
	reads := fmt.Sprint(p.Reads)
	if p.together > 1 {
		reads += fmt.Sprintf(" (the last %d in one call)", p.together)
	}
	if len(p.stale) > 0 {
		reads += fmt.Sprintf(" at stale replicas of %v", p.stale)
	}
	if p.Kind != Txn {
		return fmt.Sprintf("a %s of %v", p.Kind, reads)
	}
	return fmt.Sprintf("reads %v and writes %v", reads, p.Writes)
}

// System validates the configuration, and returns the system to explore.
func System(c Config) (*explore.System, error) {
	if err := c.check(); err != nil {
		return nil, fmt.Errorf("shardtest: %w", err)
	}
	clients := bounds.Nodes(1, len(c.Programs))
	var shards []machine.NodeID
	for i := range c.Shards {
		shards = append(shards, nodeOf(i))
	}
	nodes := slices.Concat(clients, shards)
	return &explore.System{
		Name: "shard", Bounds: c, Protocol: protocol{&c}, Nodes: nodes, Network: explore.Ordered,
		Ghost:       &Ghost{config: &c, after: make([]set, len(clients))},
		Faults:      explore.Faults{Crashes: c.Crashes, Crashing: clients},
		Guard:       diesForEver,
		Properties:  append(c.properties(), c.situations()...),
		Abstraction: c.abstraction(nodes),
	}, nil
}

// diesForEver lets only drivers with requests crash, and none recover. In a
// simulation they do, but know nothing of their transaction.
func diesForEver(n *explore.Node, e explore.Event) bool {
	return e.Kind != explore.Recover && (e.Kind != explore.Crash || len(clientOf(n).driver.Requests) > 0)
}

func (c *Config) check() error {
	var wrong bounds.Problems
	wrong.Require(min(c.Shards, len(c.Programs)) >= 1 && max(c.Shards, len(c.Programs)) <= 9, "%d shards and %d transactions, expected 1 to 9 of each", c.Shards, len(c.Programs))
	wrong.Require(c.MaxEpoch > 0, "MaxEpoch is 0, expected at least 1")
	for i, p := range c.Programs {
		for _, key := range slices.Concat(p.Reads, p.Writes) {
			wrong.Require(key%10 != 0 && key > 10 && key/10 <= c.Shards, "transaction %d has key %d, expected one of a shard, such as 11", i+1, key)
		}
		wrong.Require(p.Kind == Txn || len(p.Writes) == 0, "transaction %d is a %s, and writes", i+1, p.Kind)
	}
	for _, name := range c.Shows {
		wrong.Require(situations[name] != nil, "unknown reachability goal %q", name)
	}
	return wrong.Err()
}

// String describes the bounds.
func (c Config) String() string {
	programs := make([]string, len(c.Programs))
	for i, p := range c.Programs {
		programs[i] = fmt.Sprintf("%d %v", i+1, p)
	}
	return fmt.Sprintf("%d shards; %s; %s per shard at a time, %s, %s",
		c.Shards, strings.Join(programs, ", "), bounds.Count(c.Helpers, "recovery task"), bounds.Count(int(c.MaxEpoch), "epoch"), bounds.Count(c.Crashes, "client crash"))
}

func (c *Config) splits() (splits shard.Splits) {
	for i := 1; i < c.Shards; i++ {
		splits = append(splits, strconv.Itoa(int(nodeOf(i))))
	}
	return splits
}

// nodeOf returns the node of a shard, and shardOf the shard of a node or key.
func nodeOf(shard int) machine.NodeID { return machine.NodeID(10 * (shard + 1)) }
func shardOf(n int) int               { return n/10 - 1 }

func spanOf(key int) kv.Span { return kv.Span{Key: strconv.Itoa(key)} }

// number returns the number that a key or value is, and 0 for none.
func number(text string) int {
	n, _ := strconv.Atoi(text)
	return n
}

// valuesOf returns the value that each read has found, or 0.
func valuesOf(a kv.Answer) []int {
	values := make([]int, len(a.Results))
	for i, r := range a.Results {
		if len(r.Pairs) > 0 {
			values[i] = number(r.Pairs[0].Value)
		}
	}
	return values
}

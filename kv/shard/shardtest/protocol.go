package shardtest

import (
	"errors"

	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
)

// The actions of the specification.
const (
	ActionBegin         machine.Action = "Begin"
	ActionHandleAnswer  machine.Action = "HandleAnswer"
	ActionHandleCommand machine.Action = "HandleCommand"
	ActionHelp          machine.Action = "Help"
	ActionRelay         machine.Action = "Relay"
)

// protocol makes the nodes.
type protocol struct{ *Config }

// Empty implements machine.Protocol.
func (protocol) Empty(machine.NodeID) machine.Durable { return nothing{} }

// Recover implements machine.Protocol.
func (p protocol) Recover(id machine.NodeID, _ machine.Durable, out *machine.Output) machine.Machine {
	out.Action = "Recover"
	if int(id) <= len(p.Programs) {
		return &Client{config: p.Config, id: int(id), known: 1}
	}
	s := &Shard{config: p.Config, state: shard.NewState()}
	s.image = imageOf(s.state)
	s.apply(shard.Open{Splits: p.splits(), Shard: shardOf(int(id))})
	return s
}

func send(requests []shard.Request, out *machine.Output) {
	for _, r := range requests {
		out.Send(nodeOf(r.Shard), Ask{r.Command}, 0)
	}
}

var errNoRecords = errors.New("shardtest: there are no records")

// nothing is the storage: logs keep the shards, and drivers keep nothing.
type nothing struct{}

func (nothing) Add(machine.Record) error { return errNoRecords }
func (n nothing) Clone() machine.Durable { return n }
func (nothing) AppendTo(b []byte) []byte { return b }

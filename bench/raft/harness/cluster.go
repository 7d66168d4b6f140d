package harness

import (
	"encoding/binary"
	"fmt"
	"strings"
)

// Load says what the clients do.
type Load struct {
	// Size is the number of bytes of an entry, at least 8.
	Size int
	// InFlight is the greatest number of proposals that wait to be applied.
	InFlight int
	// Batch passes all proposals of a burst to the core at once, and not one by
	// one.
	Batch bool
	// Encoded makes the cluster encode and decode each message.
	Encoded bool
	// MaxInflight is the value of Options.MaxInflight, or 0 if the core has no
	// such option.
	MaxInflight int
}

func (l Load) String() string {
	passed, proposed := "memory", "singly"
	if l.Encoded {
		passed = "encoded"
	}
	if l.Batch {
		proposed = "batch"
	}
	name := fmt.Sprintf("passed=%s/bytes=%d/inflight=%d/proposed=%s", passed, l.Size, l.InFlight, proposed)
	if l.MaxInflight != 0 {
		name += fmt.Sprintf("/window=%d", l.MaxInflight)
	}
	return name
}

const (
	// payloads is the number of different proposals. Applied entries are
	// compared with them, so it must be greater than the number of proposals in
	// flight.
	payloads = 4096
	// compactEvery is the number of entries after which a log is compacted, and
	// trailing is the number of entries that it keeps.
	compactEvery = 4096
	trailing     = 1024
	leader       = 1
	nodes        = 3
)

// Cluster is three nodes that run in turns, each in bursts. In a burst, a node
// gets all messages that wait and all proposals of the clients, and then writes
// and sends. No message is lost.
type Cluster[M any, D Data] struct {
	core     Core[M, D]
	load     Load
	nodes    []*seat[M, D]
	payload  []D
	proposed uint64
}

// NewCluster returns a cluster whose first node leads.
func NewCluster[M any, D Data](core Core[M, D], load Load) (*Cluster[M, D], error) {
	c := &Cluster[M, D]{core: core, load: load}
	// A batch may extend beyond the last payload.
	for i := range payloads + load.InFlight {
		c.payload = append(c.payload, core.Data(payload(uint64(i%payloads), load.Size)))
	}
	o := &Options{
		Nodes: nodes, PreVote: true, CheckQuorum: true, ElectionTicks: 10,
		MaxInflight: load.MaxInflight, MaxMessageBytes: 1 << 20, Trailing: trailing,
	}
	for id := 1; id <= nodes; id++ {
		c.nodes = append(c.nodes, &seat[M, D]{cluster: c, node: core.New(id, o)})
	}
	c.nodes[leader-1].node.Campaign()
	for range 20 {
		c.round(0)
	}
	if _, leads := c.nodes[leader-1].node.Leader(); !leads {
		return nil, fmt.Errorf("harness: %s: node %d does not lead after it has campaigned", core.Name(), leader)
	}
	return c, nil
}

// payload returns the data of a proposal.
func payload(number uint64, size int) string {
	var b [8]byte
	binary.LittleEndian.PutUint64(b[:], number)
	return string(b[:]) + strings.Repeat(".", size-len(b))
}

// number returns the number of the proposal that has this data.
func number[D Data](d D) uint64 {
	return uint64(d[0]) | uint64(d[1])<<8 | uint64(d[2])<<16 | uint64(d[3])<<24 |
		uint64(d[4])<<32 | uint64(d[5])<<40 | uint64(d[6])<<48 | uint64(d[7])<<56
}

// Run makes n more proposals, and returns when the leader has applied all of them.
func (c *Cluster[M, D]) Run(n int) error {
	end := c.proposed + uint64(n)
	first := c.nodes[leader-1]
	for idle := 0; first.applied < end; idle++ {
		before := first.applied
		c.round(end)
		if first.applied > before {
			idle = 0
		}
		if idle > 1000 {
			return fmt.Errorf("harness: %s: %d of %d proposals are applied after 1000 rounds in vain", c.core.Name(), first.applied, end)
		}
		for _, s := range c.nodes {
			if s.err != nil {
				return s.err
			}
		}
	}
	return nil
}

// round runs one burst of each node. Clients make proposals until there are end
// of them.
func (c *Cluster[M, D]) round(end uint64) {
	for i, s := range c.nodes {
		s.deliver()
		if i == leader-1 {
			c.propose(s, end)
		}
		s.node.Flush(s)
		if s.index-s.compacted >= compactEvery {
			s.node.Compact(s.index)
			s.compacted = s.index
		}
	}
}

// propose makes new proposals for those that were applied in earlier bursts.
func (c *Cluster[M, D]) propose(s *seat[M, D], end uint64) {
	until := min(end, s.applied+uint64(c.load.InFlight))
	if c.proposed >= until {
		return
	}
	at, n := c.proposed%payloads, until-c.proposed
	data := c.payload[at : at+n]
	if c.load.Batch {
		if s.node.ProposeAll(c.proposed+1, data) {
			c.proposed += n
		}
		return
	}
	for i := range data {
		if !s.node.Propose(c.proposed+1, data[i]) {
			return
		}
		c.proposed++
	}
}

// Lag returns how many proposals the slowest node is behind the leader.
func (c *Cluster[M, D]) Lag() int {
	least := c.nodes[0].applied
	for _, s := range c.nodes {
		least = min(least, s.applied)
	}
	return int(c.nodes[leader-1].applied - least)
}

// seat holds a node with its inbox and its application. It is the node's Host.
type seat[M any, D Data] struct {
	cluster          *Cluster[M, D]
	node             Node[M, D]
	inbox, receiving inbox[M]
	outbox           []byte // messages encoded in a burst; the memory is used again in the next burst, when every other node has read them
	index, compacted uint64 // of the log
	applied          uint64 // number of applied proposals
	err              error
}

// inbox holds messages, or their bytes.
type inbox[M any] struct {
	messages []M
	encoded  [][]byte
}

func (s *seat[M, D]) Send(to int, m M) {
	in := &s.cluster.nodes[to-1].inbox
	if !s.cluster.load.Encoded {
		in.messages = append(in.messages, m)
		return
	}
	start := len(s.outbox)
	s.outbox = s.cluster.core.Encode(s.outbox, m)
	in.encoded = append(in.encoded, s.outbox[start:])
}

// deliver passes the waiting messages to the node.
func (s *seat[M, D]) deliver() {
	s.inbox, s.receiving = s.receiving, s.inbox
	in := &s.receiving
	for _, m := range in.messages {
		s.node.Receive(m)
	}
	for _, e := range in.encoded {
		m, err := s.node.Decode(e)
		if err != nil {
			s.fail("a message cannot be decoded: %v", err)
			return
		}
		s.node.Receive(m)
	}
	clear(in.messages)
	clear(in.encoded)
	in.messages, in.encoded = in.messages[:0], in.encoded[:0]
	s.outbox = s.outbox[:0]
}

// Apply checks that each proposal is applied once, in the right order.
func (s *seat[M, D]) Apply(index uint64, data D) {
	if index != s.index+1 {
		s.fail("entry %d is applied after %d", index, s.index)
	}
	s.index = index
	if len(data) == 0 {
		return
	}
	if len(data) != s.cluster.load.Size || number(data) != s.applied%payloads {
		s.fail("%d bytes were applied at %d, expected proposal %d", len(data), index, s.applied)
	}
	s.applied++
}

func (s *seat[M, D]) Restore(index uint64) {
	if index != 0 {
		s.fail("a snapshot at %d was installed, expected that everybody keeps up", index)
	}
}

func (s *seat[M, D]) Answer(id uint64, applied bool) {
	if !applied {
		s.fail("proposal %d was not applied", id)
	}
}

func (s *seat[M, D]) fail(format string, args ...any) {
	if s.err == nil {
		s.err = fmt.Errorf("harness: %s: "+format, append([]any{s.cluster.core.Name()}, args...)...)
	}
}

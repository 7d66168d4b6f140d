package multipaxos

import (
	"errors"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/quorum"
)

// Config describes a cluster. All nodes that found it must have the same Nodes,
// at every start. The other fields may differ between nodes, for example while they are being
// changed.
type Config struct {
	// Nodes are the first voters, and says which of them are enough. Once a Change
	// is in the log, that counts instead. A leader needs a
	// quorum of phase 1 to begin, and a quorum of phase 2 for everything else: to
	// have entries chosen, to answer reads, and to stay the leader.
	Nodes quorum.System
	// Join is 0 for a node that founds the cluster. A node that is added, or that
	// has lost its storage, has a random number here at every start, and needs no
	// Nodes. If its storage is empty, the number becomes its Life (see Seat).
	Join uint64

	// MaxMessageBytes limits the total size of the entries of one message. 0
	// means 1 MiB. A single entry is sent whatever its size is.
	MaxMessageBytes int
	// MaxInflightEntries and MaxInflightBytes limit the entries on their way to
	// one follower. 0 means 65,536 entries and 64 MiB. When a limit is reached,
	// nothing more is sent before the follower answers. MaxInflightEntries is at
	// most 1,048,576.
	MaxInflightEntries uint64
	MaxInflightBytes   int
	// MaxWaitingBytes limits the size of the entries that wait to be chosen. The
	// leader refuses proposals that would exceed this limit. 0 means 256 MiB. A
	// single entry is accepted whatever its size is.
	MaxWaitingBytes int
	// ChunkBytes is the size of the chunks in which a snapshot is sent. 0 means
	// 1 MiB.
	ChunkBytes uint64
	// TrailingEntries is how many entries before a snapshot the log keeps for
	// followers that lag a little. 0 means 10,000 entries, and at most 16 MiB of
	// them. Without such entries, a follower that lags by one entry needs the
	// whole snapshot. The entry in slot 1 is never kept, so a node with an empty
	// log gets the snapshot, and executes no command that it covers.
	TrailingEntries uint64
	// NoTrailingEntries makes the log keep no entries before a snapshot, whatever
	// TrailingEntries says.
	NoTrailingEntries bool

	// ElectionTimeout is the shortest time that a follower waits for its leader
	// before it tries to lead. 0 means 1 s. It must be well above the time that a
	// message and a write to the disk take.
	ElectionTimeout time.Duration
	// HeartbeatInterval is the time between two heartbeats of a leader. 0 means a
	// tenth of ElectionTimeout. It must be below ElectionTimeout. If it is below
	// the time that a message and its answer take, entries may be sent twice.
	HeartbeatInterval time.Duration

	first         *Roster       // of Nodes
	lease, drift  time.Duration // see NewLeased
	trailingBytes int           // limits the size of the trailing entries if it is not 0
}

// Protocol makes the nodes of a cluster. It is a machine.Protocol.
type Protocol struct{ config *Config }

// New returns the protocol of a cluster, or an error that lists all that is wrong
// with the configuration.
func New(c Config) (*Protocol, error) {
	c.first = firstRoster(c.Nodes)
	orElse(&c.MaxMessageBytes, 1<<20)
	orElse(&c.MaxInflightEntries, 1<<16)
	orElse(&c.MaxInflightBytes, 64<<20)
	orElse(&c.MaxWaitingBytes, 256<<20)
	orElse(&c.ChunkBytes, 1<<20)
	orElse(&c.ElectionTimeout, time.Second)
	orElse(&c.HeartbeatInterval, c.ElectionTimeout/10)
	if wrong := c.mistakes(); len(wrong) > 0 {
		return nil, configError(wrong)
	}
	if c.TrailingEntries == 0 {
		c.TrailingEntries, c.trailingBytes = 10_000, 16<<20
	}
	if c.NoTrailingEntries {
		c.TrailingEntries = 0
	}
	return &Protocol{&c}, nil
}

func configError(wrong []error) error {
	return fmt.Errorf("multipaxos: configuration: %w", errors.Join(wrong...))
}

func (c *Config) mistakes() []error {
	var wrong []error
	if len(c.first.Members) == 0 && c.Join == 0 {
		wrong = append(wrong, errors.New("there are no nodes"))
	}
	if c.Nodes.Has(None) {
		wrong = append(wrong, fmt.Errorf("node ID %d is reserved", None))
	}
	for _, limit := range []struct {
		name string
		is   int
	}{
		{"MaxMessageBytes", c.MaxMessageBytes}, {"MaxInflightBytes", c.MaxInflightBytes}, {"MaxWaitingBytes", c.MaxWaitingBytes},
	} {
		if limit.is < 0 {
			wrong = append(wrong, fmt.Errorf("%s is %d, expected 0 or more", limit.name, limit.is))
		}
	}
	if c.MaxInflightEntries > mostGap {
		wrong = append(wrong, fmt.Errorf("MaxInflightEntries is %d, expected at most %d", c.MaxInflightEntries, mostGap))
	}
	if c.ElectionTimeout < 0 || c.HeartbeatInterval < 0 || c.HeartbeatInterval >= c.ElectionTimeout {
		wrong = append(wrong, fmt.Errorf("HeartbeatInterval is %v, expected less than ElectionTimeout, which is %v", c.HeartbeatInterval, c.ElectionTimeout))
	}
	return wrong
}

func orElse[N int | uint64 | time.Duration](n *N, byDefault N) {
	if *n == 0 {
		*n = byDefault
	}
}

// Nodes returns the first voters, and says which of them are enough.
func (p *Protocol) Nodes() quorum.System { return p.config.Nodes }

// Empty returns the storage of a node that has never written. Before Recover, the
// host adds to it what the node has written, record by record. Empty panics if the
// node is not among Config.Nodes, and does not join.
func (p *Protocol) Empty(id machine.NodeID) machine.Durable {
	p.mustHave(id)
	return &Storage{}
}

// Recover makes a node, a *Node, from its storage. It panics where Empty does,
// and if the storage belongs to another protocol.
func (p *Protocol) Recover(id machine.NodeID, storage machine.Durable, out *machine.Output) machine.Machine {
	p.mustHave(id)
	s, ok := storage.(*Storage)
	if !ok {
		panic(fmt.Sprintf("multipaxos: node %d cannot recover from a %T", id, storage))
	}
	return recoverNode(p.config, id, s, out)
}

func (p *Protocol) mustHave(id machine.NodeID) {
	if id == None || p.config.Join == 0 && !p.config.Nodes.Has(id) {
		panic(fmt.Sprintf("multipaxos: node %d is not one of %v", id, p.config.Nodes.Members()))
	}
}

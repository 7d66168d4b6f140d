// Package harness runs Raft cores, that of Tenet and others, with the same loop
// and the same rules, and measures the cost of a proposal.
//
//   - core.go: what a core must provide
//   - cluster.go: three nodes that pass messages in memory, and clients that
//     keep proposals in flight
//   - benchmark.go: the benchmarks of a core
package harness

import "math/rand/v2"

// Data is the type in which a core holds the data of a proposal.
type Data interface{ string | []byte }

// Core is an implementation of Raft. M is the type of its messages.
type Core[M any, D Data] interface {
	// Name returns the name of the core in tables.
	Name() string
	// Windows returns the values of Options.MaxInflight with which the core is
	// measured.
	Windows() []int
	// Answers reports whether nodes tell their host the results of its requests.
	Answers() bool
	// New returns a node with empty storage.
	New(id int, o *Options) Node[M, D]
	// Data converts the data of a proposal.
	Data(s string) D
	// Encode appends the bytes of a message to b.
	Encode(b []byte, m M) []byte
}

// Options say how to configure a node.
type Options struct {
	// Nodes are numbered from 1 to Nodes.
	Nodes                int
	PreVote, CheckQuorum bool
	// ElectionTicks is the election timeout, in heartbeat intervals.
	ElectionTicks int
	// MaxMessageBytes is the greatest size of the entries in a message.
	// MaxInflight is the greatest number of messages with entries that are on
	// their way to one follower. Cores that have other limits use their
	// defaults.
	MaxMessageBytes, MaxInflight int
	// Trailing is the number of entries before a snapshot that the log keeps.
	Trailing uint64
	// Random is the source for the election timeouts of a node, and for which
	// part of an unfinished write remains after a crash.
	Random *rand.Rand
}

// Node is a node of a core with its storage. An input that the node refuses
// changes nothing.
type Node[M any, D Data] interface {
	// Decode decodes a message, which must not keep the bytes.
	Decode(b []byte) (M, error)
	// Receive passes a message to the node.
	Receive(m M)
	// Tick advances the clock by one heartbeat interval.
	Tick()
	// Campaign starts an election, as if the election timeout had ended.
	Campaign()
	// Propose and ProposeAll propose data. The numbers of the requests begin
	// with id. They report whether the node has accepted the proposals.
	Propose(id uint64, data D) bool
	ProposeAll(id uint64, data []D) bool
	// Compact tells the node that the application has a snapshot of its state
	// after the entry at index. The application must have applied this entry.
	Compact(index uint64)
	// Flush ends a burst of inputs: the node writes to its storage, and passes
	// everything else to the host.
	Flush(host Host[M, D])
	// Leader returns the node's term, and whether it leads.
	Leader() (term uint64, leads bool)
	// Sent tells the node whether one of its messages has arrived, as far as
	// transports know.
	Sent(m M, arrived bool)
	// Crash stops the node in the middle of a burst. All or a part of the data
	// that it has not written is lost. Effects that need not wait for the
	// storage may have been passed to the host.
	Crash(host Host[M, D])
	// Restart starts the node again from its storage.
	Restart()
}

// Host performs the effects of a node.
type Host[M any, D Data] interface {
	// Send sends a message to another node.
	Send(to int, m M)
	// Apply applies a committed entry. Entries without data come from the core
	// itself.
	Apply(index uint64, data D)
	// Restore sets the application to its state after the entry at index, or to
	// its initial state if index is 0.
	Restore(index uint64)
	// Answer says whether a request was applied, or never will be. Nodes of
	// cores that do not answer requests never call it.
	Answer(id uint64, applied bool)
}

package service

import (
	"context"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// Workload is the clients and the checker of one run. Operate, Check and Probes are
// required. The others are nil if the service has no such thing. A function that
// gets a client runs in its thread.
type Workload struct {
	// Operate makes a random call, or a few, and checks the results.
	Operate Call
	// Attend is a client's background work, such as a watch, until c.Stopping ends.
	Attend func(c *Client)
	// Observe gets the events of Process.Report. It must not wait.
	Observe func(from machine.NodeID, event any)
	// Check waits until the serving nodes have settled, and checks their state and
	// the history. No Operate is in progress, but more may follow.
	Check func()
	// Finish is a last check, after Check, which may leave the service unusable.
	Finish func()
	// Summary returns what a run without violations has shown, and its figures. Only
	// real processes need it.
	Summary func() (string, map[string]any)

	// The rest is for package contract, whose clients all have Client.Local.

	// Probes returns a probe for each kind of call that needs other nodes than the
	// rest. The first one writes, and is the load of an overload.
	Probes func() []Probe
	// Lost says that a node's data is gone without a Shutdown. The checker may
	// excuse what the service's model allows to be lost with it.
	Lost func(machine.NodeID)
	// Leader returns the node that a client takes for the leader, or 0.
	Leader func(*Client) machine.NodeID
	// Hold takes a lease, lock or registration that nothing else competes for, and
	// keeps it alive until the client's process stops.
	Hold func(context.Context, *Client) (*Lease, error)
	// Fill stores about so many bytes in values of a size, or of the largest size
	// that the service accepts. Check must find them.
	Fill func(ctx context.Context, c *Client, bytes, size int) error
	// Fetch makes a small request with a large response, such as a read of the value
	// that Fill has stored.
	Fetch Call
	// Shards returns how many there are, if their number follows the live data. It
	// runs in the driver's thread.
	Shards func() int
	// Copying reports whether the service is moving data in the background, so that
	// its traffic says nothing about the cost of a call. It runs in the driver's thread.
	Copying func() bool
	// NeverIdle says that a Byzantine node can keep the others busy without any call,
	// so that the traffic between calls is its choice.
	NeverIdle bool

	// Administer tries a random task that changes no members, such as a leadership
	// transfer or a split. It may fail.
	Administer Call
	// Change makes these nodes the members. It is called at a node that stays, and
	// repeated until it succeeds.
	Change func(ctx context.Context, c *Client, members replicated.Peers) error
	// Members returns the members that a node knows, in order.
	Members func(context.Context, *Client) ([]machine.NodeID, error)
	// TakesForDead reports whether a node lists another one as failed. It then keeps
	// that node's address, since the node may return. It runs in the driver's thread.
	TakesForDead func(observer, other machine.NodeID) bool
	// Backup takes a backup.
	Backup func(context.Context, *Client) (*Backup, error)
	// CanBackUp reports whether the serving members have the quorums that a backup
	// needs, if those are more than the probes need.
	CanBackUp func() bool
	// Spare keeps the given members in reserve, if the service needs to be told.
	Spare func(ctx context.Context, c *Client, spares []machine.NodeID) error
	// Redundant returns nil if all data and duties have their full number of
	// replicas on the serving nodes. Config.ReplaceDead is set.
	Redundant Call
}

// Probe is a small call that does not conflict with others, so that it succeeds
// whenever the service is available. Its result is checked like that of Operate.
type Probe struct {
	Name string
	Call Call
	// Needs returns the quorums that a client's call needs at present. It runs in
	// the driver's thread. If it is nil, the call needs a majority of the members.
	Needs func(*Client) []Quorum
	// Leaderless says that the client need not reach all healthy nodes of a quorum.
	Leaderless bool
	// Weight, unless it is 0, divides the rate of an overload, for a call that is costly
	// to simulate. It is at most 8.
	Weight int
	// LongOnset marks a call without a slow start that waits for several syncs in a row.
	// The backlog from the onset of an overload lasts longer for it.
	LongOnset bool
}

// Quorum is any Count of Nodes.
type Quorum struct {
	Nodes []machine.NodeID
	Count int
}

// Majority returns the majority quorum of nodes.
func Majority(nodes []machine.NodeID) Quorum { return Quorum{nodes, len(nodes)/2 + 1} }

// OwnNode is the Probe.Needs of a call that needs no other node.
func OwnNode(c *Client) []Quorum { return []Quorum{{[]machine.NodeID{c.ID}, 1}} }

// Lease is something that ends when its holder is dead.
type Lease struct {
	TTL time.Duration
	// Lost returns why the holder believes that it has ended, or nil. It must not wait.
	Lost func() error
	// Exists asks the service at another client.
	Exists func(context.Context, *Client) (bool, error)
	// Release ends it, at its holder.
	Release Call
	// EndsWithShutdown says that the Shutdown of the holder's node must release it.
	EndsWithShutdown bool
}

// Backup is a backup that was taken.
type Backup struct {
	// Rewind is called when all nodes are gone for good, and the checker is to expect
	// the backup's state. Clients outside may live on.
	Rewind func()
	// Prepare writes the data directory of a new node before its first start. It
	// is not workload code.
	Prepare func(*Process) error
	// LastFile, unless it is empty, is the prefix of the name of a file that each
	// node creates when its first start has completed the restore.
	LastFile string
}

// Package group runs an [rsm.StateMachine] on 3f+1 nodes of which f may lie, for
// applications. It uses the log of package [github.com/tenet-go/tenet/bft], and
// needs only the standard library. [docs/build/bft-group.md] is the manual.
//
//	members, err := group.ReadMembership("members.json")
//	key, err := group.ReadKey("node-1.key")
//	node, err := group.Start(app, group.Config{Members: members, Key: key, Dir: "data"})
//
//	key, err = group.ReadKey("client-1.key")
//	client, err := group.NewClient(group.ClientConfig{Members: members, Key: key})
//	result, err := client.Do(ctx, "command")
//
// # Guarantees
//
// While at most f nodes are faulty, in any way:
//
//   - Commands and queries are linearizable, and each command takes effect at
//     most once. A client accepts a result only if f+1 nodes have sent it,
//     each on a connection that is authenticated by the node's key.
//   - Only commands that a client of the membership has signed are applied.
//   - A node installs a snapshot only if f+1 nodes have signed its hash.
//   - When the correct nodes can communicate, each command completes. Leaders
//     rotate with every block, and a correct one proposes the oldest commands.
//   - A node that sees another sign conflicting votes keeps the [Proof].
//
// # Limits
//
// The [Membership] is fixed: the nodes, the clients and their keys. The state is
// in memory, and equal states must write equal snapshots. A client may sign any
// command, so the state machine must handle malformed ones.
//
// A node skips a command that replicated.Typed cannot decode, unless it or f+1
// peers have executed that command before: then it stops. This evidence has
// limits:
//
//   - A node's own record survives a kill. A power loss can take its latest
//     part, or all of it.
//   - Peers respond within about two Config.Timeout, and only about the
//     commands that they have executed since they last started or installed a
//     snapshot. Until then, the node counts as faulty, and f+1 such nodes can
//     certify a snapshot without the command.
//   - Both reach back over at most 1,024 separate runs of undecodable commands.
//
// [docs/build/bft-group.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/bft-group.md
package group

import (
	"errors"

	"github.com/tenet-go/tenet/bft/group/internal/format"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/machine"
)

// The sizes in bytes of the largest command or query, and of the largest result.
const (
	MaxCommand = format.MaxCommand
	MaxResult  = format.MaxResult
)

// Errors for use with errors.Is.
var (
	// ErrNotApplied means that the call has had no effect and never will.
	ErrNotApplied = machine.ErrNotApplied
	// ErrUnknown means that the command may have taken effect, or may still do so.
	// [Client.Do] says how to find out.
	ErrUnknown = machine.ErrUnknown
	// ErrClosed means that the node or the client was closed.
	ErrClosed = outcome.Closed("bft: closed")
	// ErrExpired means that 16 other clients with the same key were active since
	// this one's last call. The next call starts a new session.
	ErrExpired = errors.New("bft: the session has expired: use fewer clients with this key")
)

// Querier is a state machine that serves [Client.Query], as in package
// replicated.
type Querier interface {
	// Query returns the result of a read-only query. It must be deterministic.
	Query(question string) string
}

// Package benor implements Ben-Or's randomized consensus, with which the nodes
// of a cluster make one durable yes-or-no decision, without a leader or
// timeouts.
//
// Package [github.com/tenet-go/tenet/benor/group] runs it on a disk and a
// network (error checks omitted):
//
//	import (
//		"github.com/tenet-go/tenet/benor/group"
//		"github.com/tenet-go/tenet/host"
//	)
//
//	// One node. In a cluster, also set Listen and Peers.
//	h, err := host.Open(host.Config{ID: 1, Cluster: "shop", Dir: dir})
//	decision, err := group.Start(h, group.Config{ID: 1})
//
//	yes, err := decision.Propose(ctx, true) // the same result on every node
//	fmt.Println(yes) // true
//	err = h.Close()
//
// The complete program is [ExampleStart].
//
// # The core
//
// This package is the protocol as a state machine without I/O, for protocol
// authors.
//
// There is no leader and no timeout. Nodes vote in rounds of three phases, and
// a phase ends when a majority has voted in it. If a round favors neither
// value, each node flips a coin. Nodes may crash and restart, but must not lie
// or lose their storage. Once restarts have ended and a majority runs, the
// nodes decide with probability 1, however messages are delayed.
//
// A host must do three things:
//
//   - Submit [Propose] at one or more nodes. The others join by themselves.
//   - Submit [Flip] with a fresh random value whenever [Node.NeedsCoin] is true.
//   - Pass on the decision, a [Vote] in [machine.Output.Applies]. It is applied
//     once it is durable, and again after each restart.
//
// The requests get no replies. The spec is spec/benor/BenOr.tla, and
// [docs/internals/benor.md] lists the differences from the paper: M. Ben-Or,
// "Another Advantage of Free Choice", PODC 1983.
//
// [docs/internals/benor.md]: https://github.com/tenet-go/tenet/blob/main/docs/internals/benor.md
// [ExampleStart]: https://github.com/tenet-go/tenet/blob/main/benor/group/example_test.go
package benor

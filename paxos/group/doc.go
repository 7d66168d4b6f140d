// Package group is a linearizable replicated register, for applications. It
// stores a value of any type on several hosts, and any node can read and update
// the value without a leader.
//
//	h, err := host.Open(host.Config{ID: 1, Cluster: "example", Dir: "data/1", Listen: ":7001", Peers: peers, TLS: tls})
//	nodes, err := quorum.Majority(1, 2, 3)
//	r, err := group.Open[int](h, group.Config{Group: 1, Nodes: nodes})
//	err = r.Join(ctx) // once on each node, when the cluster is created
//	err = r.Update(ctx, func(n int) (int, error) { return n + 1, nil })
//	n, err := r.Read(ctx)
//
// A read sees every update that returned before the read began. An update that
// returns nil has taken effect exactly once. [Register.Move] changes the nodes
// while the register is in use.
//
// Every request stores the whole value. Nodes with concurrent calls take turns.
// [docs/build/register.md] has the details. The protocol is in package
// paxos/register.
//
// [docs/build/register.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/register.md
package group

// Package explore turns a protocol's state machines into a transition system,
// for protocol authors. Its subpackages search, simulate and fuzz that system;
// [docs/check/own-protocol.md] has a complete example.
//
// A [System] defines the protocol, its nodes and clients, the network, the
// bounds on faults, and the properties. [System.Initial] returns the first
// global state (a [World]), and [System.Do] applies an event to a state. A
// driver chooses the events:
//
//   - [github.com/tenet-go/tenet/explore/exhaustive]: all events, breadth first
//   - [github.com/tenet-go/tenet/explore/walk]: a seeded simulation in virtual
//     time, with faults
//   - [github.com/tenet-go/tenet/explore/rapidtest]: random schedules that
//     rapid generates and shrinks
//   - [github.com/tenet-go/tenet/explore/fuzztest]: schedules decoded from a
//     fuzzer's input
//
// A global state consists of the nodes (machine, storage, writes in flight and
// timers), an inbox per node, the client model with its history variables (a
// [Ghost]), and the number of crashes so far. States are immutable: a step
// returns a new one.
//
// [docs/check/own-protocol.md]: https://github.com/tenet-go/tenet/blob/main/docs/check/own-protocol.md
package explore

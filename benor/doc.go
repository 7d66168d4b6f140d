// Package benor is Ben-Or's randomized consensus on one binary value, as a
// state machine without I/O, for protocol authors. Applications import
// [github.com/tenet-go/tenet/benor/group].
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
package benor

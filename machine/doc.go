// Package machine defines the interface that every Tenet protocol implements,
// for protocol authors; package [github.com/tenet-go/tenet/host] runs it. A
// protocol is a deterministic state machine without I/O: a host feeds it inputs
// and executes its outputs. So the same code runs in production, in the model
// checker, and under a fuzzer.
//
// A [Machine] is one node. It never reads a clock, draws a random number,
// starts a goroutine, or touches a file or socket. [Machine.Step] takes an
// [Input]: a message, a timer, a request, or a disk acknowledgment. It updates
// the state, and lists in an [Output] what the host must do: write records,
// send messages, reply to clients, pass commands to the application, and set
// timers. [Protocol.Recover] creates a node from its storage, which is empty
// for a new node.
//
// # Inputs by pointer
//
// A host may pass an input by value or by pointer, such as &Persisted{}, and
// reuse its memory after the step to save an allocation. A machine must treat
// both forms alike, and must not retain the pointer. To ensure that, begin Step
// with a type switch on [Value](in).
//
// # Durability
//
// A step may write one batch of [Record] values, numbered by a [Seq]. The batch
// is in flight until the host delivers [Persisted] with that number. Batches
// become durable in order, and are acknowledged one by one. The After field of
// each send, reply and application command names the batch that must be durable
// first, or is 0 for none.
//
// A [Queue] holds those effects until their batches are durable. A host that
// executes them earlier can lose acknowledged data in a crash.
// [docs/build/own-host.md] lists the duties of a host, and
// [github.com/tenet-go/tenet/machine/machinetest.CheckHost] checks most of them.
//
// A crash discards all waiting effects, and keeps any prefix of the
// unacknowledged records. A disk error counts as a crash: the host stops the
// machine, and never retries the write. Recovery sees a [Durable], which is the
// fold of the records, not their list.
//
// # Time
//
// A step sets and stops timers, but the host chooses their durations. A timer
// that fires is no longer pending. Safety must not depend on when timers fire.
//
// Some protocols, such as failure detectors and leases, must measure elapsed
// time. They implement [Clocked], and receive each input inside an [At] with
// the host's clock reading.
//
// # Refusal
//
// If no rule applies to an input, the machine refuses it: the state does not
// change, and the Output stays empty. Otherwise the machine sets
// [Output.Action] to the name of the rule's action in the TLA+ spec.
//
// [docs/build/own-host.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/own-host.md
package machine

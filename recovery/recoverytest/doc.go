// Package recoverytest has the models, properties and injected bugs of
// primary-backup, chain replication and replay on a standby, for protocol
// authors; applications use [github.com/tenet-go/tenet/recovery].
//
// [Config.System] builds a system for an exhaustive search, and [Simulated] one
// with failure detection for simulations.
//
// [Evidence] returns everything that tenet verify checks.
package recoverytest

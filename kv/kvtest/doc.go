// Package kvtest has the models, properties and injected bugs of the key-value
// store, for protocol authors; applications use
// [github.com/tenet-go/tenet/kv/client].
//
// Replicas lag, crash and restart from snapshots while a reader and a watcher
// use them. They run the real kv.State and client.Store on a reliable model of
// the log. The real logs are verified in packages raft, multipaxos and rsm, and
// together with the store in the check with real processes.
//
// [Evidence] returns everything that tenet verify checks. [System] builds a
// system from a [Config], to search, simulate or fuzz it in your own tests.
// [Models] lists the configurations that are checked against the TLA+ models of
// the same names in spec/kv.
package kvtest

// Package rafttest has the models, properties and injected bugs of Raft, for
// protocol authors; applications use [github.com/tenet-go/tenet/replicated].
//
// [Workload] describes a cluster for simulations. [Large] lists larger
// configurations that have no TLA+ model.
//
// [Evidence] returns everything that tenet verify checks.
// [Models] lists the configurations that are checked against the TLA+ models of
// the same names in spec/raft.
package rafttest

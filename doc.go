// Package tenet is the entry point for applications: it starts Tenet's services
// from one node configuration, and is the index of the other packages. It needs
// only the standard library.
//
// # Run a service
//
// Each service starts from a [Config] in one call, and is a [Service]. Start one
// node on each machine, with the same Peers and its own ID and data directory.
// Then create their cluster once, with "tenet node init" or [Init]. Nodes on
// loopback do that themselves.
//
//	I want                                      call                  documented in
//	my own state machine, replicated            replicated.Start      replicated
//	... by primary-backup or a chain            recovery.Start        recovery
//	... on nodes that may lie (Byzantine)       group.Start           bft/group
//	a linearizable key-value store              StartKV               kv, kv/client
//	... with etcd's API (a nested module)       server.Start          kv/server
//	... with shards and three consistencies     cluster.Start         kv/cluster
//	a causally consistent store                 StartCausal           kv/causal/group
//	an eventually consistent store              StartEventual         kv/eventual/group
//	locks, semaphores, leader election          StartLocks            lock/client
//	a counter that works during partitions      StartCounter          counter/group
//	counters by name, stock, rate limits        StartCounters         counter/named/group
//	one linearizable value, with no leader      StartRegister         paxos/group
//	atomic commit with a node at each resource  StartCommit           twopc/paxoscommit/group
//	to know which nodes are alive               StartDetector         detector/group
//
// A node runs one of these services. To run several on one data directory and
// port, see [replicated.Open].
//
// # Import a library
//
//	I want                                      import
//	atomic commit across SQL databases          twopc/sqltx
//	... or across my own resources              twopc/coordinator
//	cluster membership, without a disk          detector/gossip
//	to balance HTTP or gRPC requests            balance, balance/grpcbalance
//	to compute how many replicas I need         scale
//	to check fencing tokens in SQL or HTTP      lock/fence
//	version vectors, hybrid logical clocks      clock
//	one yes-or-no decision, without timeouts    benor/group
//	consistent hashing                          kv/ring
//	health checks and metrics of a node         replicated/monitor, replicated/otel
//	to replace hashicorp/raft by one import     compat/raft
//
// # Test my system
//
//	I want                                      import
//	to simulate my state machine under faults   replicated/replicatedtest
//	to kill, pause and partition real servers   faulttest
//	to test Go code against a TLA+ spec         tla/drive
//	to record a service for a TLA+ spec check   tla/record
//	to check a history for linearizability      linearizability
//	to check the isolation of transactions      linearizability/transaction
//	to model-check or prove a TLA+ spec         tla, tla/smt
//
// The command cmd/tenet does the last three without Go code.
//
// # Build a protocol
//
//	I want                                      import
//	consensus with my own storage and network   raft, multipaxos, paxos
//	... with nodes that may lie, or by coins    bft, benor
//	atomic commit as a pure state machine       twopc, twopc/paxoscommit
//	to model-check plain Go structs             explore/plain
//	to write a protocol                         machine, quorum
//	to model-check, simulate and fuzz it        explore, explore/evidence
//	to run it on a disk and a network           host
//
// The documentation of each protocol, such as raft or lock, begins with an
// example that starts and uses its service, and then describes the core. The
// first sentence of every other package says whether it is for applications,
// for protocol authors, or for Tenet's own tests. The last kind is deprecated,
// except for the fuzz targets.
//
// # Errors
//
// A failed write is either [ErrNotApplied], which is safe to retry, or
// [ErrUnknown], which may still take effect. All services share these errors
// and [ErrClosed]; test for them with [errors.Is]. An Update method also returns
// the error of your function, and atomic commit adds twopc.ErrCommitted.
package tenet

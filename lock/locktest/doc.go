// Package locktest explores clients of a lock service whose clocks differ, and who
// may be cut off, pause or crash, and holds them to their specification.
//
//   - config.go: [Config] and [System], what is explored; models.go: [Models], the
//     configurations that have a TLA+ model of the same name
//   - protocol.go, client.go, service.go, message.go: the nodes. A client believes
//     by a lock.Lease, the service is a lock.Table and a lock.Guard: the code that
//     users run, without its goroutines
//   - ghost.go, properties.go: the users, what must hold, and what must be seen
//   - abstraction.go: from worlds to states of spec/lock/Lock.tla
//   - simulation.go: clients that contend for exclusive locks, shared locks and
//     semaphores, and whose calls overlap at the guards
//   - rules.go: the steps of both systems as applications of the proved rules
//   - evidence.go, planted.go: all of it for tools, and bugs that the properties
//     find
//   - processes.go: real processes that compete for a lock under faults
package locktest

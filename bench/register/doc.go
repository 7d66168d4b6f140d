// Package register compares register updates (package paxos/group) with etcd's
// transactions, for Tenet's own tests. README.md has the method.
package register

// Package execution determines what committed transactions observed of each
// other, for protocol authors; applications use
// [github.com/tenet-go/tenet/linearizability/transaction]. For each transaction
// and key, it finds the version read from others and the last version written.
// It also finds the anomalies that are not cycles: inconsistencies within one
// transaction, and reads of versions that no transaction committed.
package execution

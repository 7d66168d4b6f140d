// Package workload runs transactions against a store with three shards and
// checks that the history is strictly serializable, for Tenet's own tests. Each
// workload targets different anomalies:
//
//   - bank: transfers that must not overdraw an account, and audits of all
//     accounts (lost updates, read skew).
//   - write skew: inserts a key if two ranges in different shards are empty
//     (write skew on predicates, phantoms).
//   - long fork: writes keys once, outside transactions, and reads them in
//     pairs (readers that disagree on an order or violate real time).
//   - append: random transactions that read and append to lists, and the same
//     operations outside transactions.
//
// Clients and nodes exchange text, so they can run in different processes.
//
// Deprecated: This package exists only to test Tenet itself. To check your own
// transactions, use [github.com/tenet-go/tenet/linearizability/transaction].
package workload

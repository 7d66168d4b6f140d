// Package workload runs transactions at a store with three shards, records what
// its clients see, and checks that this is strictly serializable. Each workload
// provokes other anomalies:
//
//   - bank: transfers that must not overdraw an account, and audits of all
//     accounts (lost updates, read skew);
//   - write skew: a key is inserted if two ranges in different shards are empty
//     (write skew on predicates, phantoms);
//   - long fork: keys are written once, outside of transactions, and read in
//     pairs (readers that disagree on an order, or go against real time);
//   - append: random transactions that read lists and append to them, and the
//     same outside of transactions.
//
// Clients and nodes exchange text, so they may be in different processes.
//
// request.go has what nodes do, workloads.go what clients ask for, and run.go the
// clients and the check.
package workload

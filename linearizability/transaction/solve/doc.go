// Package solve decides serializability, snapshot isolation and parallel
// snapshot isolation when the version order is unknown, for protocol authors;
// applications use [github.com/tenet-go/tenet/linearizability/transaction]. The
// order is unknown for registers, and for list elements that no transaction
// read. The problem is NP-complete (Papadimitriou, J. ACM 1979; Biswas and
// Enea, OOPSLA 2019), so [Decide] may return undecided, but most histories are
// easy. It works in four steps:
//
//   - It builds a polygraph. A transaction that reads and then writes a key
//     directly follows the version that it read, so versions form chains, and
//     only the order of whole chains is unknown (Cobra, OSDI 2020). For
//     snapshot isolation, each transaction has a begin and an end vertex
//     (Viper, EuroSys 2023): dependencies lead from an end to a begin,
//     anti-dependencies from a begin to an end, and the graph must be acyclic.
//   - It guesses an order and replays it. For most histories this explains all
//     reads.
//   - It searches for another order of the chains behind unexplained reads, by
//     conflict-driven clause learning over a graph that is kept acyclic.
//   - For a violation, it builds a small proof: a case split over the version
//     orders of the transactions in the conflict, with as few transactions as
//     possible.
//
// # What is feasible
//
// BenchmarkDecide uses transactions of 8 operations, half of them writes, by 20
// concurrent clients. There is one key for every five transactions. In violated
// histories, three reads return older versions. The times are CPU-seconds of
// one core, including the time to make the history:
//
//	level                        times  answer    1,000  10,000  100,000 transactions
//	strict-serializable          yes    holds      0.02     0.1      1.0
//	strict-serializable          yes    violated   0.02     0.1      1.0
//	strong-session-serializable  no     holds      0.03     0.1      1.9
//	strong-session-serializable  no     violated   0.02     0.1      1.1
//	snapshot-isolation           yes    holds      0.02     0.1      1.2
//	snapshot-isolation           yes    violated   0.02     0.1      undecided after 4
//	snapshot-isolation           no     holds      0.04     1.1      undecided after 3
//	snapshot-isolation           no     violated   0.01     0.2      not measured
//	parallel-snapshot-isolation  yes    holds      0.02     0.1      not measured
//	parallel-snapshot-isolation  yes    violated   0.02     1.7      not measured
//	parallel-snapshot-isolation  no     holds      0.04     1.4      not measured
//	parallel-snapshot-isolation  no     violated   0.03     3.5      not measured
//
// If the history has times, the first order uses them, even if the level does
// not. Options and the context bound the search.
package solve

// Package saturate decides monotonic atomic view, read atomic and causal
// consistency, for protocol authors; applications use
// [github.com/tenet-go/tenet/linearizability/transaction].
//
// Biswas and Enea (On the complexity of checking transactional consistency,
// OOPSLA 2019) define these levels by a commit order: a total order of the
// transactions that respects sessions, and in which each transaction comes
// after those that it reads from. In addition, if a transaction reads a key
// from t2, and another writer t1 of that key is visible to it, t1 comes before
// t2. The levels differ in which transactions are visible. For monotonic atomic
// view, these are the transactions that it has read from before in its program
// order. For read atomic, these are all transactions that it reads from or that
// precede it in its session. For causal consistency, the transactions that are
// visible to these are visible too. Visibility does not depend on the commit
// order. So all forced edges can be collected, and the level holds if they have
// no cycle together with the others.
//
// To be fast, the package collects only a few forced edges, from which the
// others follow, as in AWDIT (Møldrup and Pavlogiannis, PLDI 2025). With n
// operations, k sessions and m edges of visibility:
//
//   - Monotonic atomic view and read atomic take each transaction and each
//     other one that it read from, and intersect the keys that the first one
//     read with the keys that the second one wrote. The keys of the smaller set
//     are looked up in the larger one: O(n^1.5 log n).
//   - Causal goes through the transactions with vector clocks that count for
//     each session how much of it is visible: the edges of the last writer of a
//     key in each session are enough. This takes O(n k log n) time. A clock is
//     kept only as long as it is needed.
//   - Without sessions, or with nearly as many sessions as transactions, there
//     are no chains to count along. Visibility is then computed for blocks of
//     512 writers by words of bits, O(n m / 64), and forced edges are compared
//     with a guess of the commit order. The edges against the guess give a
//     better guess. After some rounds, all forced edges between transactions in
//     the range of an edge against the guess are kept, up to a bound beyond
//     which the level is undecided. The first guess comes from causal
//     consistency with sessions. If that holds, no other is needed.
//   - Real time orders too many pairs to list them, so it leads through relays:
//     vertices that stand for all transactions that returned before a moment,
//     each after the previous relay. For read atomic, each key also has
//     separate relays for its writers.
//
// The initial state is a write of every key before all transactions. A
// transaction that reads it although a writer of the key is visible violates
// the level. The cycle is then the path of visibility and the anti-dependency
// back.
package saturate

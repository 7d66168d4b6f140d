// Package container has the engines for queues, stacks, priority queues, sets
// and logs, for protocol authors; applications use
// [github.com/tenet-go/tenet/linearizability]. They require that each value is
// inserted at most once.
//
// # Slots
//
// All moments of a Problem differ. Slot s is the time between moments s and
// s+1. An operation called at moment c that returned at moment r can be ordered
// in the slots c to r-1, its span. An order of the operations respects real
// time if and only if the operations can be given slots of their spans that
// never decrease along the order: give each operation the greatest call among
// itself and those before it. Operations in one slot can be ordered in any way.
// So a linearization is a choice of slots and of an order within each slot, and
// the text below uses slots instead of moments.
//
// # Queues, stacks and priority queues
//
// Values are different. So if a value is left out, with its insert and its
// remove, a linearizable history stays linearizable: what the container does
// with the other values does not change. Therefore an insert of unknown outcome
// is left out if its value was not removed. If its value was removed, the
// insert took effect. The spans are then tightened: an insert is ordered no
// later than the last slot of its remove, and a remove no earlier than the
// first slot of its insert. A value that is never removed is given a remove in
// a slot after all others, in which the container is emptied.
//
// The inner range of a value is the range of slots after the span of its insert
// and before the span of its remove: there it is certainly inside. The
// container can be empty at some point of slot s only if s is in no inner
// range. Call such slots free.
//
// Cut lemma. Let s be a free slot. If the history is linearizable, it has a
// linearization in which the container is empty at a point of slot s: the
// values whose insert can only be ordered before s are removed before that
// point, and all others are inserted after it.
//
// Proof. Take a linearization. Let B be the values whose insert's span ends
// before s; since s is free, the spans of their removes begin at s or before.
// Let A be the other values; the spans of their inserts, and so of their
// removes, end at s or later. First take the operations on B in their order,
// and move those after slot s to slot s. Then take the operations on A in their
// order, and move those before slot s to slot s. Both halves are legal, since
// they leave out whole values, and the first ends with an empty container.
// Operations that found the container empty stay in the half on their side of
// s, where there are now fewer values than before. ∎
//
// So an operation that found the container empty needs a free slot. Any free
// slot is good, and the operation then cuts the history in two. Cuts do not
// change which slots are free, since they change no inner range.
//
// The engines:
//
//   - queue.go: queues (Henzinger, Sezgin and Vafeiadis, "Aspect-oriented
//     linearizability proofs", CONCUR 2013; Bouajjani, Emmi, Enea and Hamza,
//     "On reducing linearizability to state reachability", ICALP 2015)
//   - bag.go: queues that return their values in any order
//   - stack.go, cover.go, stabbing.go: stacks
//   - priority.go, slotset.go: priority queues
//   - set.go, element.go: sets, either grow-only sets that are read as a whole,
//     or sets without such reads
//   - log.go: lists that only grow
//
// Queue, Stack and PriorityQueue remove values from the problem one after the
// other, as Lee and Mathur do ("Efficient decrease-and-conquer linearizability
// monitoring", OOPSLA 2025), and PriorityQueue does so in almost linear time.
// The engines share these files:
//
//   - load.go: values and their spans
//   - empty.go: free slots, cuts, and what covers a slot that is not free
//   - pending.go, orphans.go, deadlines.go: removes of unknown outcome
//   - peek.go: peeks
//   - growth.go: sets and logs as a sequence of groups
//   - witness.go: witnesses and the sentences about them
package container

// Package tlamodel checks histories for linearizability against an object that
// is written in TLA+, for applications and their tests.
//
//	wallet, err := tlamodel.Load(os.DirFS("."), "Wallet.tla", "")
//	verdict, err := wallet.Check(ctx, h, linearizability.Options{})
//
// The module defines Init, and one action for each operation:
//
//	Init == balance = 0
//	Deposit(amount) == balance' = balance + amount
//	Withdraw(amount, result) == balance' = balance - amount /\ result = balance'
//	Balance(result) == result = balance
//
// An action has the name of its operation, ignoring case and punctuation, or
// that name after "Do". Its parameters are the operation's arguments. If the
// last parameter is named result, the action must determine it like a primed
// variable, with result = e or result \in S. A definition without primes
// leaves the state unchanged. An operation cannot take effect while its action
// is disabled. Each key of a history is a separate object.
//
// Init and the actions may be nondeterministic. The engines then search over
// sets of states. A counterexample is reduced only by removing a suffix of the
// history, failed operations and other keys, since no other reduction is sound
// for every object. Certificates trust the TLA+ evaluator.
//
// [docs/check/conformance.md] describes the conversion of values, and the
// limits.
//
// [docs/check/conformance.md]: https://github.com/tenet-go/tenet/blob/main/docs/check/conformance.md
package tlamodel

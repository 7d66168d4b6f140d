// Package bank is the engine for models of the shape model.Bank.
//
// Transfers commute, so an order of a bank's history is a sequence of reads, with
// a set of transfers before each. The search places one read after the other. It
// chooses a moment for the read. The transfers that returned before that moment
// come before the read. Of those that are open then, and those of unknown
// outcome, a subset must make up the difference to the balances that the read
// shows. A transfer that the read does not need waits, since it can as well take
// effect just after the read.
//
// All configurations with the same number of reads are a level. The search keeps
// the few configurations of a level that have used the fewest transfers of
// unknown outcome, and at first lets a read use none. If a level is empty, it
// goes back and tries with more of both. Only a search that has left out nothing
// shows a violation. Its time is exponential in the number of transfers of unknown
// outcome before the violation (subset sum).
package bank

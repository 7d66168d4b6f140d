// Package frontier is the general search engine, for protocol authors;
// applications use [github.com/tenet-go/tenet/linearizability]. It uses
// just-in-time linearization (Lowe, "Testing for linearizability", 2017).
// [Stream] runs the search on batches of events with bounded memory, and
// [Counter] is a separate search for counters.
//
// The sweep goes through the events in the order of time. It keeps the
// frontier: the configurations that some order of the operations so far can
// have reached. A configuration is the state of the object and the set of open
// operations that already took effect. An operation takes effect at the latest
// possible moment: just before the return of an operation that has not taken
// effect yet. So the memory needed depends on the number of operations that are
// open at once, and not on the length of the history.
//
// There are two spaces of configurations for the sweep:
//
//   - [Register] uses the fact that a write overwrites the value. Reads take
//     effect as soon as they can. A write that another write may have
//     overwritten at once is absorbed, without deciding when it took effect.
//     Writes of unknown outcome whose value is never read are left out.
//   - [Object] uses only the model's Step. Read-only operations take effect as
//     soon as they can.
//
// A frontier can become very large, since the problem is NP-complete. If there
// are too many configurations, the sweep keeps only the most promising ones. If
// all of these die, it starts again from an earlier moment and keeps more of
// them. A valid verdict is still certain, because it comes with an order that
// can be checked. An invalid verdict is given only by a sweep that has left out
// no configuration.
package frontier

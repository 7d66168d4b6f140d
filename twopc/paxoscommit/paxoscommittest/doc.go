// Package paxoscommittest connects package paxoscommit to the explorer and to
// spec/paxoscommit.
//
//   - config.go: what is explored; models.go: the bounds of the specification
//   - ghost.go: clients and applications
//   - properties.go: what always holds, and what holds in the end;
//     reachable.go: what must be seen, so that these are not vacuous
//   - abstraction.go: the refinement map
//   - planted.go: bugs that the properties find; evidence.go: all of it, for
//     tenet verify
package paxoscommittest

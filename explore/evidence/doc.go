// Package evidence holds everything that tools need to know about a protocol in
// one value, a [Protocol], and gathers the evidence that it is right.
//
// [Protocol.Climb] climbs the ladder of evidence:
//
//  1. the specification holds;
//  2. the code takes the steps of the specification, and no others, in all
//     schedules within bounds;
//  3. random schedules violate nothing;
//  4. simulated clusters under faults violate nothing, and recover;
//  5. real processes on real disks lose nothing;
//  6. planted bugs are found.
//
// The files of this package:
//
//   - protocol.go: what is known about a protocol;
//   - system.go: its systems, and the names by which kept schedules know them;
//   - planted.go: protocols with a planted bug;
//   - options.go: how much is checked, and the names of the checks;
//   - ladder.go: the ladder, its rungs, and their results;
//   - specification.go, judges.go: rung 1, and who judges steps;
//   - proof.go: rung 1 for any size;
//   - code.go, rules.go: rung 2, against the specification and the proved rules;
//   - schedules.go: rung 3;
//   - simulation.go, operations.go: rung 4;
//   - found.go: rung 6.
package evidence

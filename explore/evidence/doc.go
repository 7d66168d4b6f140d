// Package evidence runs all checks of a protocol, for protocol authors. A
// [Protocol] value describes the protocol, and [Protocol.Climb] runs its
// checks, as tenet verify does:
//
//	result := protocol.Climb(ctx, evidence.Options{Seed: 1})
//	fmt.Println(result.Headline())
//
// The result (a [Ladder]) has one [Rung] per check. There are six kinds of
// checks, which Rung.Rung numbers:
//
//   - 1: the TLA+ spec is model-checked, and the proofs of its rules are
//     checked.
//   - 2: within each model's bounds, every schedule of the code satisfies the
//     properties, and code and spec take the same steps. The steps are also
//     checked against the proved rules.
//   - 3: random schedules satisfy the properties.
//   - 4: simulated clusters stay safe under faults, and recover.
//   - 5: real processes on real disks stay safe under faults.
//   - 6: each injected bug (a [Planted]) violates the expected property.
//
// A check that the protocol does not define is reported as [NotRun].
package evidence

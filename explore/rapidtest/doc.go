// Package rapidtest tests an explore.System with random schedules that rapid
// generates and shrinks, for protocol authors:
//
//	func TestSchedules(t *testing.T) {
//		rapidtest.Check(t, system, rapidtest.Options{})
//	}
//
// [Check] checks each step against the contract of state machines, the safety
// properties, and the spec if there is one. If a step fails, the test shrinks
// the schedule and prints its transcript. It counts the schedules that reach
// each reachability goal. It does not check liveness properties, because a
// finite schedule cannot violate them.
//
// The flags of rapid set the number of schedules (-rapid.checks), the seed
// (-rapid.seed), and a failure to rerun (-rapid.failfile). [Options.Weights]
// sets how often each kind of event is chosen.
//
// [Steps] draws larger steps, which reach deeper states than single events. It
// also checks liveness properties, in a calm phase at the end of each run.
package rapidtest

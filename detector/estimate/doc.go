// Package estimate decides from heartbeat arrival times when to suspect a node,
// for applications that configure a failure detector or track their own
// heartbeats.
//
// It has three methods:
//
//   - [Fixed]: a timeout after the last heartbeat.
//   - [Chen]: a margin after the expected time of the next heartbeat.
//   - [Phi]: a threshold on how improbable the silence is (phi accrual).
//
// [New] validates a method's settings, and [Method.Start] returns an
// [Estimator] for one node. Report each heartbeat to the estimator, and read
// its deadline or its suspicion level:
//
//	method, err := estimate.New(estimate.Phi{Interval: time.Second, Threshold: 8})
//	...
//	e := method.Start(now)
//	e.Heartbeat(now)
//	suspicious := now >= e.Deadline()
//
// The caller supplies all times, as readings of a monotonic clock with any
// origin.
//
// An Estimator is a value of about 300 bytes with no references to mutable
// data. Assignment copies it, and == compares states. It uses integer
// arithmetic, so results are the same on every architecture.
package estimate

// Package history represents what the clients of a concurrent system did, for
// applications that record or check it. A [History] is a list of operations,
// whose arguments and results are of type [Value]. A [Recorder] records one
// from a live system:
//
//	client := recorder.Client() // one per goroutine
//	client.Invoke("write", history.Nil, history.Int(1))
//	// Call the system here.
//	client.OK(history.Nil)
//
// A [Builder] makes a history from a stream of events, and validates them.
//
// The statuses are Jepsen's. An ok operation took effect between its call and
// its return. A failed operation had no effect. An info operation has an
// unknown outcome: it may take effect at any time after its call, or never.
package history

// Package logtest is a conformance test for implementations of package replog,
// for protocol authors.
//
//	func TestLog(t *testing.T) { logtest.Run(t, newLog) }
//
// [Run] simulates clusters whose clients use a key-value store through rsm
// sessions, under all faults of package walk. It checks what clients and
// applications observe, including linearizability and at-most-once execution. A
// protocol's own tests must check its internals. They can reuse the workload
// clients: [Crowd] implements explore.Ghost.
package logtest

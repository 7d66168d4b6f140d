// Package choose is the deterministic core of the load balancer, for protocol
// authors; applications use [github.com/tenet-go/tenet/balance], which adds a
// clock and a mutex.
//
// The caller supplies the time and a seed, so a [Table] can run in a simulator
// or an event loop:
//
//	ticket := table.Pick(now, 0)
//	// Send the request to ticket.Backend.
//	table.Done(later, ticket, choose.Succeeded)
//
// spec/balance/Balance.tla specifies request counts, ejection and health. It
// does not specify which serving backend a policy picks, nor [Table.Retry].
package choose

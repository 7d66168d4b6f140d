// Package balancetest has the models, properties and injected bugs of the load
// balancer, for protocol authors; applications use
// [github.com/tenet-go/tenet/balance].
//
// The models run the real choose.Table and check it against
// spec/balance/Balance.tla. Package queueing simulates backends, and package
// processes runs real ones.
//
// [Evidence] returns everything that tenet verify checks.
package balancetest

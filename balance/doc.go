// Package balance is a client-side load balancer, for applications. It spreads
// requests over backends, and avoids backends that are slow or failing.
//
// Pick a backend for each request, and report how the request ended:
//
//	import "github.com/tenet-go/tenet/balance"
//
//	pool := balance.New(balance.Backends("10.0.0.1:80", "10.0.0.2:80"),
//		balance.PeakEWMA)
//	b, done := pool.Pick(ctx) // b is nil only if the pool is empty
//	err := call(ctx, b.Address)
//	done(err) // the pool learns the latency and the outcome
//
// The complete program is [ExamplePool_Pick].
//
// [Transport] balances an HTTP client, [Proxy] is a reverse proxy, and the
// module balance/grpcbalance is the adapter for gRPC. [Pool.Watch] runs active
// health checks. See [docs/build/balance.md] to choose a policy.
//
// All decisions are made by package [choose], which is checked against
// spec/balance/Balance.tla. A pool counts only its own requests. [Transport] and
// [Proxy] send a request to another backend if it certainly was not sent.
//
// A pick takes constant time with RoundRobin, PowerOfTwo and Maglev. So does
// one with WeightedRoundRobin, for total weights up to 1,024 and outside slow
// start, and one with BoundedHash while backends have spare capacity. It is
// logarithmic with LeastRequests, and linear with Rendezvous. With PeakEWMA it
// is bounded, but reads the clock.
//
// [docs/build/balance.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/balance.md
// [ExamplePool_Pick]: https://github.com/tenet-go/tenet/blob/main/balance/example_test.go
package balance

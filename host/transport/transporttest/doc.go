// Package transporttest is an in-memory network with fault injection, for
// protocol authors' tests. Links can be partitioned, delayed, throttled and
// reset.
//
//	network := transporttest.New(seed)
//	one, two := network.Host("one"), network.Host("two")
//	listener, err := two.Listen(":7000")
//	conn, err := one.Dial(ctx, "two:7000")
//	network.Cut("one", "two")
//
// A [Host] implements transport.Network. Connections behave like TCP: a
// partition delays data until it heals but loses none, a write blocks if the
// other end does not read, and peers are not notified of a power loss
// ([Net.Crash]). All waiting uses channels and package time, so whole clusters
// can run in virtual time, in a testing/synctest bubble.
//
// A [Socket] sends datagrams over the same links.
//
// Connections do not simulate packets, congestion, retransmission, half-open
// listeners or the accept backlog.
package transporttest

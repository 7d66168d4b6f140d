package gossip

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/lookup"
	"github.com/tenet-go/tenet/internal/sched"
)

const (
	// maxKnocks limits the concurrent tests for closed ports.
	maxKnocks = 8
	// resolveTimeout is how long a slow lookup may delay the other seeds.
	resolveTimeout = 5 * time.Second
	// receiveBackoff is the pause after a socket error.
	receiveBackoff = 10 * time.Millisecond
)

// run fires the timer until the node stops, and then ends the other goroutines.
func (n *Node) run() {
	for n.running.Err() == nil {
		select {
		case <-sched.Case(n.rt, n.timer.C):
			n.step(func(now time.Duration) {
				n.deadline = 0 // it has fired
				n.mesh.Tick(now)
			})
		case <-sched.Wait(n.rt, n.running.Done()):
		}
	}
	n.timer.Stop()
	_ = n.config.Socket.Close() // it has nothing to flush
	n.workers.Wait(n.rt)
	close(n.done)
}

func (n *Node) receive() {
	buffer := make([]byte, maxDatagram)
	for n.running.Err() == nil {
		switch size, source, err := n.config.Socket.Receive(buffer); {
		case err == nil:
			n.step(func(now time.Duration) { n.handle(now, source, buffer[:size]) })
		case errors.Is(err, net.ErrClosed):
			n.step(func(time.Duration) { n.stop(fmt.Errorf("gossip: %w", err)) })
		default:
			n.step(func(time.Duration) { n.warn(unreadable, err) })
			n.rt.Sleep(receiveBackoff)
		}
	}
}

func (n *Node) handle(now time.Duration, source string, datagram []byte) {
	n.totals.received.add(datagram)
	if len(datagram) <= 1 {
		if len(datagram) == 1 && datagram[0] == formatRejected {
			n.mesh.Rejected(source)
		}
		return
	}
	packet, err := n.envelope.open(datagram)
	if err == nil {
		err = n.mesh.Receive(now, source, packet)
	}
	if err == nil {
		return
	}
	n.warn(unreadable, fmt.Errorf("dropped a datagram from %s: %w", source, err))
	if datagram[0]&formatMask == formatKnock { // another program might respond in turn, forever
		n.send(source, []byte{formatRejected})
	}
}

// step calls f under the lock and performs its effects, unless the node has stopped.
func (n *Node) step(f func(now time.Duration)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.err == nil {
		f(n.rt.Since(n.started))
		n.perform()
	}
}

// call is step for a request of the application, which a leaving node refuses.
func (n *Node) call(f func(now time.Duration) error) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if err := n.closing(); err != nil {
		return err
	}
	defer n.perform()
	return f(n.rt.Since(n.started))
}

func (n *Node) perform() {
	effects := n.mesh.Take()
	for _, s := range effects.Sends {
		n.send(s.Addr, n.envelope.seal(s.Packet, n.rt.Read))
	}
	for _, e := range effects.Events {
		n.publish(Event{Change(e.Change), Member(e.Member)})
	}
	for _, m := range effects.Messages {
		n.deliver(Message{m.From, []byte(m.Payload)})
	}
	for _, addr := range effects.Knocks[:min(len(effects.Knocks), maxKnocks-n.knocks)] {
		n.knocks++
		n.workers.Go(n.rt, func() { n.knock(addr) })
	}
	if effects.Resolve {
		n.startResolving()
	}
	if effects.Joined != nil {
		n.finishJoin(effects.Joined)
	}
	if deadline := n.mesh.Deadline(); deadline != n.deadline {
		n.deadline = deadline
		n.timer.Reset(max(deadline-n.rt.Since(n.started), time.Microsecond))
	}
	if !n.isReady && n.mesh.Ready() {
		n.isReady = true
		close(n.ready)
	}
	if n.mesh.HasLeft() {
		n.stop(n.closing())
	}
}

func (n *Node) send(addr string, datagram []byte) {
	if err := n.config.Socket.Send(addr, datagram); err != nil {
		n.warn(unsent, fmt.Errorf("cannot send to %s: %w", addr, err))
		return
	}
	n.totals.sent.add(datagram)
}

func (n *Node) knock(addr string) {
	ctx, cancel := n.rt.WithTimeout(n.running, n.config.Interval/2)
	defer cancel()
	refused := n.config.Socket.Refuses(ctx, addr)
	n.step(func(now time.Duration) {
		if n.knocks--; refused {
			n.mesh.Refused(now, addr)
		}
	})
}

// startResolving looks up the seeds, unless a lookup is in progress.
func (n *Node) startResolving() {
	if n.resolving || len(n.seeds.names) == 0 {
		return
	}
	n.resolving = true
	seeds := n.seeds
	n.workers.Go(n.rt, func() { n.resolve(seeds) })
}

// lookUp returns the addresses of the seeds, and the last failure. It waits for slow
// lookups only while the others have found no other machine.
func (n *Node) lookUp(seeds seedList) (all []string, failure error) {
	// A lookup that is given up goes on, for the next round.
	ctx, cancel := context.WithCancel(lookup.Keep(seeds.current, seeds.current))
	defer cancel()
	deadline := n.rt.Now().Add(resolveTimeout)
	timer := n.rt.AfterFunc(resolveTimeout+lookup.Timeout, cancel)
	defer timer.Stop()
	found := make([][]string, len(seeds.names))
	failures := make([]error, len(seeds.names))
	var lookups sched.WaitGroup
	for i, seed := range seeds.names {
		lookups.Go(n.rt, func() {
			failures[i] = lookup.Within(ctx, n.rt, resolveTimeout, func(ctx context.Context) (err error) {
				found[i], err = n.config.Socket.Resolve(ctx, seed)
				return err
			})
			if slices.ContainsFunc(found[i], n.isOtherMachine) {
				timer.Reset(max(n.rt.Until(deadline), 0))
			}
		})
	}
	lookups.Wait(n.rt)
	for i, err := range failures {
		if err != nil {
			failure = fmt.Errorf("cannot resolve the seed %s: %w", seeds.names[i], err)
		}
	}
	return slices.Concat(found...), failure
}

// isOtherMachine excludes the addresses that /etc/hosts has for this machine's name,
// which say nothing about DNS.
func (n *Node) isOtherMachine(addr string) bool {
	ip, _ := netip.ParseAddrPort(addr)
	return addr != n.config.Socket.Addr() && !ip.Addr().IsLoopback()
}

func (n *Node) resolve(seeds seedList) {
	all, failure := n.lookUp(seeds)
	n.step(func(now time.Duration) {
		n.resolving = false
		if seeds.current.Err() != nil {
			// The seeds were replaced, and the new ones have waited for this lookup.
			n.startResolving()
			return
		}
		if failure != nil {
			n.warn(unresolved, failure)
		}
		if n.joining != nil {
			n.joining.lookupErr = failure
		}
		if problem := n.mesh.Problem(); problem != nil && now > seeds.since+2*n.config.Interval { // the last round has not helped
			n.warn(unjoined, problem)
		}
		n.mesh.Resolved(now, all)
	})
}

// closing returns why the node has stopped or is about to, or nil.
func (n *Node) closing() error {
	switch rival, leaving := n.mesh.Leaving(); {
	case n.err != nil || !leaving:
		return n.err
	case rival != "":
		return fmt.Errorf("%w: %q runs at %s; give each member its own Name", ErrNameTaken, n.config.Name, rival)
	}
	return ErrClosed
}

func (n *Node) stop(reason error) {
	if !errors.Is(reason, ErrClosed) {
		n.config.Logger.Error("gossip: the member stops", "error", reason)
	}
	n.err = reason
	n.cancel()
	n.changed.Notify()
}

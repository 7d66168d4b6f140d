package named

import (
	"context"
	"net"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/sched"
)

// symptom is what a lookup does during an outage.
type symptom int

const (
	fails symptom = iota
	timesOut
	// stale returns the addresses from the beginning of the outage.
	stale
	// denies reports that the name does not exist. The product tolerates that only
	// with JoinOnly, so the lookups of other nodes fail instead.
	denies
	symptoms
)

// outage is a fault of the DNS.
type outage struct {
	symptom symptom
	// pod is the one whose lookups it hits, on whichever machine, or nil for all.
	pod    *pod
	cached []string
	hit    bool
}

// breakDNS is the fault "dns".
func (f *fleet) breakDNS(fault sim.Fault, m *sim.Machine) bool {
	r := fault.Rand()
	o := &outage{symptom: symptom(r.IntN(int(symptoms))), cached: f.hosts()}
	if r.IntN(3) == 0 {
		o.pod = f.podOn(m)
	}
	f.outages = append(f.outages, o)
	f.w.Sleep(fault.For)
	f.outages = slices.DeleteFunc(f.outages, func(other *outage) bool { return other == o })
	return o.hit
}

// hosts returns the correct answer to any lookup.
func (f *fleet) hosts() (hosts []string) {
	for _, m := range f.w.InUse() {
		if f.podOn(m) == nil { // it belongs to a neighbor
			continue
		}
		name, _, _ := strings.Cut(m.Address, ":")
		hosts = append(hosts, name)
	}
	return hosts
}

// network is that of one process. It adds the DNS, and records what the node can
// know of the others when it starts.
type network struct {
	transport.Network
	f        *fleet
	pod      *pod
	joinOnly bool
	// answered means that a lookup has had an answer, or a dial has succeeded.
	answered bool
	// reached has the nodes with data to which the last connection has not failed.
	reached map[*pod]bool
	// dialed has the nodes that it has tried to reach, and missed those of them that a
	// node with Peers had not reached at the end of its first survey.
	dialed, missed map[*pod]bool
}

func (f *fleet) newNetwork(p *sim.Process, own *pod) *network {
	return &network{
		Network: p.Network, f: f, pod: own, joinOnly: f.joinOnly,
		reached: map[*pod]bool{}, dialed: map[*pod]bool{}, missed: map[*pod]bool{},
	}
}

func (n *network) Scheduler() *sched.Scheduler { return sched.Of(n.Network) }

func (n *network) LookupHost(ctx context.Context, name string) ([]string, error) {
	i := slices.IndexFunc(n.f.outages, func(o *outage) bool { return o.pod == nil || o.pod == n.pod })
	if i < 0 {
		n.answered = true
		return n.f.hosts(), nil
	}
	o := n.f.outages[i]
	o.hit = true
	switch {
	case o.symptom == stale:
		n.answered = true
		return slices.Clone(o.cached), nil
	case o.symptom == timesOut:
		<-sched.Wait(n.Scheduler(), ctx.Done())
		return nil, &net.DNSError{Name: name, Err: "i/o timeout", IsTimeout: true}
	case o.symptom == denies && n.joinOnly:
		return nil, &net.DNSError{Name: name, Err: "no such host", IsNotFound: true}
	}
	return nil, &net.DNSError{Name: name, Err: "server misbehaving", IsTemporary: true}
}

// Listen marks the moment at which a node with Peers has decided to found a cluster.
// A named node also listens before it decides.
func (n *network) Listen(address string) (net.Listener, error) {
	if n.f.numbered {
		for other := range n.dialed {
			n.missed[other] = !n.reached[other]
		}
	}
	return n.Network.Listen(address)
}

func (n *network) Dial(ctx context.Context, address string) (net.Conn, error) {
	other := n.f.podAt(address)
	n.dialed[other] = true
	delete(n.reached, other)
	c, err := n.Network.Dial(ctx, address)
	if err != nil {
		return nil, err
	}
	n.answered = true
	if other == nil || other == n.pod || !other.hasData() {
		return c, nil
	}
	// It has returned too late to prevent the founding. One cluster must stop instead.
	if n.missed[other] {
		return c, nil
	}
	n.reached[other] = true
	return &watchedConn{c.(simulatedConn), func() { delete(n.reached, other) }}, nil
}

// simulatedConn is a connection of package sim.
type simulatedConn interface {
	net.Conn
	Scheduler() *sched.Scheduler
	CloseWrite() error
}

// watchedConn calls failed after each error.
type watchedConn struct {
	simulatedConn
	failed func()
}

func (c *watchedConn) Read(b []byte) (int, error)  { return c.watch(c.simulatedConn.Read(b)) }
func (c *watchedConn) Write(b []byte) (int, error) { return c.watch(c.simulatedConn.Write(b)) }

func (c *watchedConn) watch(n int, err error) (int, error) {
	if err != nil {
		c.failed()
	}
	return n, err
}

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
	// denies reports that the name does not exist.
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

// network is that of one process. It adds the DNS.
type network struct {
	transport.Network
	f   *fleet
	pod *pod
}

func (n *network) Scheduler() *sched.Scheduler { return sched.Of(n.Network) }

func (n *network) LookupHost(ctx context.Context, name string) ([]string, error) {
	i := slices.IndexFunc(n.f.outages, func(o *outage) bool { return o.pod == nil || o.pod == n.pod })
	if i < 0 {
		return n.f.hosts(), nil
	}
	o := n.f.outages[i]
	o.hit = true
	switch {
	case o.symptom == stale:
		return slices.Clone(o.cached), nil
	case o.symptom == timesOut:
		<-sched.Wait(n.Scheduler(), ctx.Done())
		return nil, &net.DNSError{Name: name, Err: "i/o timeout", IsTimeout: true}
	case o.symptom == denies:
		return nil, &net.DNSError{Name: name, Err: "no such host", IsNotFound: true}
	}
	return nil, &net.DNSError{Name: name, Err: "server misbehaving", IsTemporary: true}
}

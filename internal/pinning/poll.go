package pinning

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/lookup"
	"github.com/tenet-go/tenet/internal/sched"
)

const (
	// pollTimeout is how long a client waits for silent addresses before it leaves its
	// cluster, and firstPollTimeout before it chooses its first one.
	pollTimeout      = 2 * time.Second
	firstPollTimeout = 500 * time.Millisecond
	// pollInterval is for how long a poll that has refused a cluster is reused.
	pollInterval = 250 * time.Millisecond
	// maxPolled bounds the given addresses of a poll, and also the members' addresses.
	maxPolled = 32
)

// pollAbout collects the reports for a decision about the node at an address. It ends as
// soon as further reports cannot change that.
func (g *Guard) pollAbout(ctx context.Context, own *Report, address string, node Report) Poll {
	g.mu.Lock()
	members := g.members
	g.mu.Unlock()
	given, unresolved := g.resolveAll(ctx, g.timeout(ctx, own), members)
	p := Poll{
		Given:      sample(given),
		Members:    sample(members),
		Unresolved: unresolved,
		Reports:    map[string]Report{address: node},
	}
	// This begins after the lookups, so that a slow one does not make all nodes seem silent.
	timeout := g.timeout(ctx, own)
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	fetch := func(address string) (r Report, err error) {
		if own == nil { // see lookUpAhead
			ctx, cancel := g.rt.WithTimeout(ctx, timeout)
			defer cancel()
			return g.fetch(ctx, address)
		}
		// A client must not leave its cluster because the members' names are slow.
		err = lookup.Within(ctx, g.rt, timeout, func(ctx context.Context) error {
			r, err = g.fetch(ctx, address)
			return err
		})
		return r, err
	}
	decided := func() bool {
		if own == nil {
			return p.hasMajority(node, p.Given)
		}
		return p.finds(*own)
	}

	type response struct {
		address string
		report  Report
		err     error
	}
	others := slices.DeleteFunc(unique(slices.Concat(p.Given, p.Members)), func(a string) bool { return a == address })
	responses := make(chan response, len(others))
	var requests sched.WaitGroup
	for _, other := range others {
		requests.Go(g.rt, func() {
			r, err := fetch(other)
			responses <- response{address: other, report: r, err: err}
		})
	}
	for pending := len(others); pending > 0 && !decided(); pending-- {
		// After an error, the address counts as silent.
		if r := <-sched.Wait(g.rt, responses); r.err == nil {
			p.Reports[r.address] = r.report
		}
	}
	cancel()
	requests.Wait(g.rt)
	return p
}

func (g *Guard) timeout(ctx context.Context, own *Report) time.Duration {
	if own != nil {
		return pollTimeout
	}
	// A silent address must not make the first call of a client time out.
	if deadline, ok := ctx.Deadline(); ok {
		return min(firstPollTimeout, g.rt.Until(deadline)/2)
	}
	return firstPollTimeout
}

func unique(addresses []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(addresses)))
}

// sample returns at most maxPolled different addresses.
func sample(addresses []string) []string {
	all := unique(addresses)
	return all[:min(len(all), maxPolled)]
}

// resolveAll returns the addresses for which the configured ones stand. A name whose
// lookup fails stands for itself, and is also in unresolved.
func (g *Guard) resolveAll(ctx context.Context, timeout time.Duration, members []string) (all, unresolved []string) {
	ctx, cancel := g.rt.WithTimeout(ctx, timeout)
	defer cancel()
	given := sample(g.config.Addresses)
	records := make([][]string, len(given))
	failures := make([]error, len(given))
	var lookups sched.WaitGroup
	for i, address := range given {
		lookups.Go(g.rt, func() { records[i], failures[i] = g.lookup(ctx, address) })
	}
	lookups.Wait(g.rt)
	for i, address := range given {
		all = append(all, expand(address, records[i], members)...)
		if failures[i] != nil {
			unresolved = append(unresolved, address)
		}
	}
	return all, unresolved
}

// lookUpAhead begins the lookups of all given names, for the first poll. That poll does
// not wait for them, because one may never end. But if DNS is slow, they end together
// with that of the first connection. The caller must call stop.
func (g *Guard) lookUpAhead(ctx context.Context) (stop func()) {
	ctx, stop = context.WithCancel(ctx)
	if g.usesTCP() {
		for _, address := range sample(g.config.Addresses) {
			lookup.Start(ctx, address)
		}
	}
	return stop
}

func (g *Guard) usesTCP() bool { return g.config.Network == nil || g.config.Network == transport.TCP }

// resolver is a transport.Network that has its own DNS.
type resolver interface {
	LookupHost(ctx context.Context, host string) ([]string, error)
}

// lookup returns the hosts of a DNS name with its port. It returns none for an address
// without a name, and on a network without DNS.
func (g *Guard) lookup(ctx context.Context, address string) ([]string, error) {
	dns, resolves := g.config.Network.(resolver)
	if g.usesTCP() {
		dns, resolves = lookup.Resolver{}, true
	}
	name, port, _ := net.SplitHostPort(address) // another form of address has no name
	if name == "" || !resolves {
		return nil, nil
	}
	hosts, err := dns.LookupHost(ctx, name)
	var addresses []string
	for _, host := range hosts {
		addresses = append(addresses, net.JoinHostPort(host, port))
	}
	return addresses, err
}

// expand returns the addresses for which a name with these DNS records counts.
func expand(name string, records, members []string) []string {
	// A node that has both an IPv4 and an IPv6 address must count only once.
	family := slices.DeleteFunc(slices.Clone(records), isIPv6)
	if len(family) == 0 {
		family = records
	}
	if len(family) > 1 {
		return family
	}
	for _, record := range records {
		if slices.Contains(members, record) {
			return []string{record} // the name leads to only one member
		}
	}
	return []string{name}
}

func isIPv6(address string) bool {
	ip, err := netip.ParseAddrPort(address)
	return err == nil && ip.Addr().Is6()
}

package mesh

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/machine"
)

const (
	// The intervals between two rounds of greetings to the seeds, for a node that
	// is alone, and for any other.
	aloneIntervals  = 3
	reseedIntervals = 15
	// listenIntervals is how long a seed waits for a greeting before it starts a
	// cluster. It may have restarted while the other members kept running.
	listenIntervals = 2
	// recallIntervals is how long the members keep greeting a seed that has departed.
	// It may be gone for good, so only the usual rounds greet it after that.
	recallIntervals = 5 * 60
	// eagerGreeters is the largest number of members that all greet a missing seed
	// without a pause. More of them take turns.
	eagerGreeters = 4
	// seedsPerRound limits the addresses that a round greets.
	seedsPerRound = 16
	// The last maxLost members that failed are greeted for lostIntervals, so that
	// a partition also heals when the configured seeds are gone.
	maxLost       = 8
	lostIntervals = 24 * 60 * 60
	// strandedIntervals is how long a new process tries nothing but its seeds.
	strandedIntervals = 15
)

type seedState struct {
	next        time.Duration // of the next round
	lost        []lostMember
	includeSelf bool
	// resolved has the last addresses of the seeds, and missing is the last of them
	// whose member has departed, or "".
	resolved []string
	missing  string
	// recallUntil is when the members give up on the missing seed.
	recallUntil time.Duration
	// rejecter is a seed that could not read a hello of this round, or "".
	rejecter string
	ready    bool
}

type lostMember struct {
	id      machine.NodeID
	addr    string
	expires time.Duration
}

func (s *seedState) found(addr string) {
	s.lost = slices.DeleteFunc(s.lost, func(m lostMember) bool { return m.addr == addr })
}

func (s *seedState) lose(p *peer, expires time.Duration) {
	if s.lost = append(s.lost, lostMember{p.id, p.Addr, expires}); len(s.lost) > maxLost {
		s.lost = slices.Delete(s.lost, 0, 1)
	}
}

// reseed begins a round, if one is due.
func (n *Node) reseed() {
	s := &n.seeds
	if n.now < s.next {
		return
	}
	s.next = n.now + reseedIntervals*n.interval
	if len(n.live) == 0 {
		s.next = n.now + aloneIntervals*n.interval
	}
	n.effects.Resolve = n.config.HasSeeds
	s.lost = slices.DeleteFunc(s.lost, func(m lostMember) bool { return m.expires <= n.now })
	if len(s.lost) > 0 {
		n.greetLost(s.lost[n.randomBelow(len(s.lost))])
	}
}

// greetLost greets a member that has failed. Unlike the address of a seed, its address
// says nothing about the cluster of a later process there.
func (n *Node) greetLost(m lostMember) {
	if !n.isMember(m.addr) && !n.isGreeting(m.addr) {
		n.startGreeting(&greeting{addr: m.addr, lost: m.id})
	}
}

// isStranded reports whether the node has found no cluster through its seeds. If it has
// restarted and the seeds are gone, only a greeting of its former process brings it back.
func (n *Node) isStranded() bool {
	return !n.seeds.ready && len(n.peers) == 0 && n.now >= strandedIntervals*n.interval
}

// ReplaceSeeds forgets the seeds, and begins a round with the new ones, if there
// are any. The runtime must not pass a lookup of the former seeds to Resolved.
func (n *Node) ReplaceSeeds(now time.Duration, hasSeeds bool) {
	n.now = now
	n.config.HasSeeds = hasSeeds
	n.effects.Resolve = hasSeeds

	// The missing seed stays, since the new list may have it too.
	n.seeds.resolved = nil
	n.seeds.includeSelf = false
	n.seeds.rejecter = ""
	n.endSeedGreetings(func(string) bool { return true })
	if n.join != nil {
		n.join = &join{}
		n.resolveForJoin()
	}
}

// endSeedGreetings abandons the handshakes with the seeds whose addresses match.
// It keeps those with members, including lost ones.
func (n *Node) endSeedGreetings(matches func(addr string) bool) {
	for _, g := range slices.Clone(n.greetings.active) {
		if g.id == 0 && g.lost == 0 && matches(g.addr) {
			n.endGreeting(g)
		}
	}
}

// Resolved takes the addresses of the seeds, and greets those that are no members.
func (n *Node) Resolved(now time.Duration, addrs []string) {
	if n.farewell != nil {
		return
	}
	n.now = now
	n.startJoin(addrs) // first, so that the round does not repeat its greetings
	if len(addrs) == 0 {
		return
	}
	n.seeds.rejecter = ""
	n.seeds.resolved = slices.Clone(addrs)
	n.seeds.includeSelf = n.seeds.includeSelf || slices.Contains(addrs, n.self.Addr)
	// A join greets every seed, and a round would only take its free slots.
	if n.join == nil || len(n.join.ungreeted) == 0 {
		n.greetSomeSeeds(addrs)
	}
	n.updateReadiness()
}

// greetSomeSeeds greets up to seedsPerRound addresses, from a random one on.
func (n *Node) greetSomeSeeds(addrs []string) {
	first := n.randomBelow(len(addrs))
	// Members do not count, or a long list of them would hide a new seed.
	strangers := 0
	for i := 0; i < len(addrs) && strangers < seedsPerRound; i++ {
		if addr := addrs[(first+i)%len(addrs)]; !n.isMember(addr) {
			strangers++
			n.greetSeed(addr)
		}
	}
}

// missSeed notes the departure of a member, which may be a seed.
func (n *Node) missSeed(p *peer) {
	s := &n.seeds
	if !slices.Contains(s.resolved, p.Addr) || slices.ContainsFunc(s.resolved, n.isMember) {
		return
	}
	s.missing = p.Addr
	s.recallUntil = n.now + recallIntervals*n.interval
	if p.status == detector.Dead { // its successor may have reported the death
		n.greetSeed(p.Addr)
	}
}

// recallSeed keeps greeting the last seed that has departed, while no seed is a
// member. When it restarts, it has no other way to find the cluster.
func (n *Node) recallSeed() {
	s := &n.seeds
	if s.missing == "" || s.resolved == nil { // new seeds are not resolved yet
		return
	}
	if n.now >= s.recallUntil || !slices.Contains(s.resolved, s.missing) || slices.ContainsFunc(s.resolved, n.isMember) {
		s.missing = ""
		return
	}
	// In a cluster of any size, about one greeting begins in each tick.
	if members := len(n.live) + 1; members <= eagerGreeters || n.randomBelow(members) == 0 {
		n.greetSeed(s.missing)
	}
}

func (n *Node) greetSeed(addr string) {
	// A seed that has restarted ignores the greeting of its former process.
	suffices := func(g *greeting) bool { return g.addr == addr && g.lost == 0 }
	if !n.isMember(addr) && !slices.ContainsFunc(n.greetings.active, suffices) {
		n.startGreeting(&greeting{addr: addr})
	}
}

func (n *Node) isMember(addr string) bool {
	return addr == n.self.Addr || slices.ContainsFunc(n.live, func(p *peer) bool { return p.Addr == addr })
}

func (n *Node) isGreeting(addr string) bool {
	return slices.ContainsFunc(n.greetings.active, func(g *greeting) bool { return g.addr == addr })
}

// Rejected reports that the process at an address could not read a datagram. That
// is not authenticated, and only keeps the node from starting a cluster alone.
func (n *Node) Rejected(addr string) {
	if n.isGreeting(addr) {
		n.seeds.rejecter = addr
	}
	if n.join != nil && slices.Contains(n.join.result.Missed, addr) {
		n.join.result.Rejecter = addr
	}
}

// updateReadiness makes the node ready once it has tried to greet everybody on a
// member's list. A node that is a seed itself is also ready if no other responds,
// and no member greets it.
func (n *Node) updateReadiness() {
	switch s := &n.seeds; {
	case s.ready || n.holders[n.self.Name] != nil: // a name conflict is settled first
	case len(n.live) == 0:
		s.ready = n.Listening() && n.now >= listenIntervals*n.interval
	default:
		s.ready = n.sync.listed && n.hasTriedListed()
	}
}

// hasTriedListed reports whether each member on the lists that have arrived has
// responded, or has had its direct attempts.
func (n *Node) hasTriedListed() bool {
	untried := func(g *greeting) bool { return g.id != 0 && g.attempts <= directAttempts }
	return len(n.greetings.waiting) == 0 && !slices.ContainsFunc(n.greetings.active, untried)
}

// Listening reports whether the node is a seed that has found no other, and only
// waits for a greeting before it starts a cluster.
func (n *Node) Listening() bool {
	s := &n.seeds
	alone := len(n.live) == 0 && len(n.greetings.active) == 0
	return !s.ready && alone && s.includeSelf && s.rejecter == ""
}

// Ready reports whether the node has joined a cluster, or has started one.
func (n *Node) Ready() bool { return n.seeds.ready }

// Problem returns why the node is not ready or is alone, or nil.
func (n *Node) Problem() error {
	alone := len(n.live) == 0
	switch s := &n.seeds; {
	case n.prober.HasLeft() && n.farewell == nil:
		return errors.New("forged gossip has exhausted this member's incarnations: restart it, and set Keys")
	case alone && s.rejecter != "":
		return fmt.Errorf("the seed %s has another cluster label, key or wire version: compare Cluster and Keys", s.rejecter)
	case n.Listening():
		return errors.New("this seed has just started, and waits for the members of a running cluster")
	case alone && n.config.HasSeeds && (!s.ready || !s.includeSelf):
		return errors.New("no seed responds: check Seeds, Advertise, and that the network passes UDP")
	case alone && !s.ready:
		return errors.New("the seeds were removed before one responded: call SetSeeds")
	case alone && slices.ContainsFunc(n.departed, func(p *peer) bool { return p.status == detector.Dead }):
		return errors.New("all other members have failed: this one may be partitioned")
	case !s.ready:
		return fmt.Errorf("the member list is not complete yet: if the others cannot reach %s, set Advertise", n.self.Addr)
	case len(n.peers) >= maxPeers:
		return fmt.Errorf("the limit of %d members is reached: further ones are ignored", maxPeers)
	}
	return nil
}

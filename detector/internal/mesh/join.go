package mesh

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/machine"
)

// A join is one attempt to reach every seed, whose result the application waits
// for. It has three overlapping stages: a handshake with each address, a pull
// of the list of each seed that has responded, and a handshake with each member
// on those lists. The periodic rounds of seeds.go pause while it has addresses
// left to greet.
type join struct {
	// resolved means that the addresses of the seeds have arrived.
	resolved bool
	// ungreeted has the addresses that wait for a handshake.
	ungreeted []string
	// unlisted has the seeds that have responded, and whose lists are missing.
	unlisted []respondent
	// returning has the processes that have responded while they count as
	// failed. They are members again once their refutations arrive, for which
	// the join waits until returnBy.
	returning []*peer
	returnBy  time.Duration
	result    JoinResult
}

// respondent is the process at the address of a seed. It may advertise another
// address, for example behind NAT.
type respondent struct {
	addr  string
	id    machine.NodeID
	pulls int
	retry time.Duration // of the pull
}

// JoinResult is the outcome of [Node.Join]. It leaves out this node's addresses.
type JoinResult struct {
	// Reached counts the addresses whose process has sent its member list.
	Reached int
	// Missed has the other addresses.
	Missed []string
	// Rejecter is an address that could not read a hello, or "".
	Rejecter string
	// Responded means that a seed has completed a handshake.
	Responded bool
}

// Join begins an attempt to reach every seed, unless one is in progress.
// [Effects.Joined] reports its result, unless the node leaves first.
func (n *Node) Join(now time.Duration) {
	if n.join != nil {
		return
	}
	n.now = now
	n.join = &join{}
	n.resolveForJoin()
}

// JoinProgress returns the result so far of the join in progress, in which
// Missed includes the addresses that may still respond. It returns nil if there
// is no join, or if the addresses have not arrived.
func (n *Node) JoinProgress() *JoinResult {
	if n.join == nil || !n.join.resolved {
		return nil
	}
	progress := n.join.result
	progress.Missed = slices.Clone(progress.Missed)
	return &progress
}

// resolveForJoin requests the addresses for a join that has none.
func (n *Node) resolveForJoin() {
	if n.config.HasSeeds {
		n.effects.Resolve = true
		return
	}
	n.join = nil
	n.effects.Joined = &JoinResult{}
}

// startJoin gives the addresses of the seeds to a join that waits for them.
func (n *Node) startJoin(addrs []string) {
	j := n.join
	if j == nil || j.resolved {
		return
	}
	j.resolved = true
	// The join needs the slots of the greetings that it repeats. The others go
	// on, or a failed lookup could let this node start a cluster too early.
	n.endSeedGreetings(func(addr string) bool { return slices.Contains(addrs, addr) })
	// Two names may stand for one address.
	j.ungreeted = slices.Compact(slices.Sorted(slices.Values(addrs)))
	j.result.Missed = slices.Clone(j.ungreeted)
	n.advanceJoin()
}

// advanceJoin takes the steps that are due, and reports the result at the end.
func (n *Node) advanceJoin() {
	j := n.join
	if j == nil || !j.resolved || n.farewell != nil {
		return
	}
	n.greetForJoin()
	n.pullForJoin()

	forJoin := func(g *greeting) bool { return g.forJoin }
	if len(j.ungreeted) > 0 || len(j.unlisted) > 0 || slices.ContainsFunc(n.greetings.active, forJoin) {
		return
	}
	isAway := func(p *peer) bool { return !p.isLive() }
	if n.now < j.returnBy && slices.ContainsFunc(j.returning, isAway) {
		return
	}
	// As with readiness, a name conflict is settled first: this node may lose.
	if !n.hasTriedListed() || n.holders[n.self.Name] != nil {
		return
	}
	n.join = nil
	n.effects.Joined = &j.result
}

// greetForJoin also greets seeds that are members, because a member may have
// failed a moment ago.
func (n *Node) greetForJoin() {
	j := n.join
	for len(j.ungreeted) > 0 && len(n.greetings.active) < maxGreetings {
		addr := j.ungreeted[0]
		j.ungreeted = j.ungreeted[1:]
		if addr == n.self.Addr {
			j.settle(addr)
			continue
		}
		n.startGreeting(&greeting{addr: addr, forJoin: true})
	}
}

// pullForJoin pulls one list at a time, as anti-entropy does. It pulls from
// every seed, because the seeds may be in different clusters.
func (n *Node) pullForJoin() {
	j := n.join
	inFlight := n.sync.source != 0 && n.now < n.sync.next
	if inFlight || len(n.greetings.waiting) > 0 {
		return
	}
	for len(j.unlisted) > 0 {
		seed := &j.unlisted[0]
		if n.now < seed.retry {
			return
		}
		p := n.peers[seed.id]
		if p == nil || seed.pulls == maxAttempts {
			j.unlisted = j.unlisted[1:] // it stays in Missed
			continue
		}
		if !p.isLive() {
			n.ping(p) // so that it refutes its failure
		}
		seed.pulls++
		seed.retry = n.now + n.interval
		n.pull(p, 0)
		return
	}
}

// noteWelcome tells the join in progress of a completed handshake.
func (n *Node) noteWelcome(g *greeting, p *peer) {
	j := n.join
	if j == nil {
		return
	}
	if g.forJoin {
		j.result.Responded = true
		j.unlisted = append(j.unlisted, respondent{addr: g.addr, id: p.id})
	}
	if p.isLive() || slices.Contains(j.returning, p) {
		return
	}
	if len(j.returning) == 0 {
		n.greetFailed()
	}
	j.returning = append(j.returning, p)
	j.returnBy = n.now + n.interval
}

// greetFailed greets the members that have failed recently, since one of them has
// shown that there was a partition. A seed's list may lack them: this node's
// verdicts make the seed suspect them, and a list has no suspects.
func (n *Node) greetFailed() {
	for _, p := range n.departed {
		if p.status == detector.Dead {
			n.greet(greeting{id: p.id, addr: p.Addr})
		}
	}
}

// noteList tells the join in progress that a peer has sent its whole list.
func (n *Node) noteList(p *peer) {
	j := n.join
	if j == nil || !p.isLive() { // a seed is reached only as a member
		return
	}
	var rest []respondent
	for _, seed := range j.unlisted {
		if seed.id != p.id {
			rest = append(rest, seed)
			continue
		}
		j.result.Reached++
		j.settle(seed.addr)
	}
	j.unlisted = rest
}

// settle removes an address that was reached, or is this node's, from Missed.
func (j *join) settle(addr string) {
	j.result.Missed = slices.DeleteFunc(j.result.Missed, func(missed string) bool { return missed == addr })
}

package contract

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/firewall"
	"github.com/tenet-go/tenet/internal/harness/service"
)

// fault is a condition of a node that lasts until heal.
type fault string

const (
	noFault  fault = ""
	down     fault = "is down"
	hungDisk fault = "has a hung disk"
	fullDisk fault = "has a full disk"
	slow     fault = "is slow"
	isolated fault = "is isolated" // from the other nodes, but not from clients
	// It cannot open connections, or cannot accept them, or DNS fails it.
	walledIn fault = "is behind a firewall"
	// Its process is stopped, and its clock runs on.
	suspended fault = "is paused"
	// These two never heal.
	dead    fault = "is dead"
	suspect fault = "may refuse to serve"
)

// kinds are the names under which faults are counted.
var kinds = map[fault]string{
	down: "outage", hungDisk: "hung-disk", fullDisk: "full-disk", slow: "slow-node", isolated: "isolate", walledIn: "firewall",
	suspended: "pause", dead: "death",
}

// slowness is what a slow node adds to each sync, and at most to each message.
const slowness = 40 * time.Millisecond

func (t *trial) inflict(n *node, f fault) {
	t.tell(kinds[f], "%v %s", n, f)
	n.fault = f
	n.mayBeRemoved = true
	switch f {
	case down:
		pick(t, t.kill, t.powerOff)(n)
	case dead:
		t.powerOff(n)
		t.lose(n)
	case hungDisk:
		n.excused = true
		n.drive.hung.Store(true)
	case fullDisk:
		n.excused = true
		n.drive.full.Store(true)
	case walledIn:
		rule := pick(t, firewall.OneWay, firewall.OneWay, firewall.BadDNS)(t.Rand(), n.host) //nolint:gocritic // a repeated choice is more likely
		t.story = append(t.story, rule.String())
		n.removeRule = t.Firewall().Add(rule)
		t.resetConnections(n)
	case slow:
		n.drive.delay.Store(int64(slowness))
	}
	t.wire()
}

func (t *trial) lose(n *node) {
	if t.work.Lost != nil {
		t.work.Lost(n.id)
	}
}

// regions is how many regions there are. Node 1 shares one with node 4, and so on.
const regions = 3

// inflictAny begins a random lasting fault. Two members must be healthy.
func (t *trial) inflictAny() {
	n := t.victim()
	t.burst()
	switch choice := t.Rand().IntN(9); {
	case choice < 2 && t.brokenLink[0] == nil:
		t.brokenLink = [2]*node{n, pick(t, without(t.healthy(), n)...)}
		t.tell("link-down", "the link between %v and %v is down", n, t.brokenLink[1])
		t.wire()
	case choice == 2 && len(t.healthy()) > regions:
		for _, m := range t.healthy() {
			if m.id%regions == n.id%regions {
				t.inflict(m, down)
			}
		}
	default:
		t.inflict(n, pick(t, down, hungDisk, hungDisk, fullDisk, slow, isolated, isolated, walledIn, walledIn))
	}
}

// heal ends the faults that can end.
func (t *trial) heal() {
	healed := t.brokenLink[0] != nil
	t.brokenLink = [2]*node{}
	for _, n := range t.members {
		if n.fault == noFault || n.fault == dead || n.fault == suspect {
			continue
		}
		healed = true
		n.drive.hung.Store(false)
		n.drive.delay.Store(0)
		n.drive.full.Store(false)
		if n.fault == walledIn {
			n.removeRule()
		}
		if n.fault == fullDisk { // it may be about to stop with an error
			t.kill(n)
		}
		if n.fault, n.excused = noFault, false; n.process == nil {
			t.start(n)
		}
	}
	if t.wire(); healed {
		t.Logf("the faults end")
		t.story = append(t.story, "the faults end")
	}
}

// wire gives each link between the hosts in use the state that the faults call for.
func (t *trial) wire() {
	var hosts []*node
	for _, n := range t.nodes {
		if n.process != nil || slices.Contains(t.members, n) {
			hosts = append(hosts, n)
		}
	}
	for _, p := range t.outside {
		hosts = append(hosts, &node{host: p.host})
	}
	for _, from := range hosts {
		for _, to := range without(hosts, from) {
			latency := t.run.Duration("latency")
			if from.fault == slow || to.fault == slow {
				latency += slowness
			}
			t.Net().Delay(from.host, to.host, latency/5, latency)
			t.Net().Slow(from.host, to.host, t.bandwidth)
			if from.id == 0 || to.id == 0 || t.linked(from, to) {
				t.Net().Heal(from.host, to.host)
			} else {
				t.Net().Cut(from.host, to.host)
			}
		}
	}
}

func (t *trial) linked(a, b *node) bool {
	if t.partitioned && a.fault == isolated && b.fault == isolated {
		return true
	}
	return a == b || a.fault != isolated && b.fault != isolated && t.brokenLink != [2]*node{a, b} && t.brokenLink != [2]*node{b, a}
}

// possible reports whether the faults leave a client what a probe needs: in each
// quorum, enough healthy nodes that reach each other. The client must reach all
// healthy nodes of the quorum, since any of them may be its leader.
func (t *trial) possible(c *service.Client, p service.Probe) bool {
	needs := []service.Quorum{service.Majority(t.Members())}
	if p.Needs != nil {
		needs = p.Needs(c)
	}
	var own *node
	if c.ID != 0 {
		own = t.nodeWith(c.ID)
	}
	for _, q := range needs {
		var usable []*node
		for _, id := range q.Nodes {
			n := t.nodeWith(id)
			if !n.healthy() && (n != own || n.fault != isolated) {
				continue
			}
			if own != nil && !t.linked(own, n) {
				if p.Leaderless {
					continue
				}
				return false
			}
			if !slices.ContainsFunc(usable, func(other *node) bool { return !t.linked(n, other) }) {
				usable = append(usable, n)
			}
		}
		if len(usable) < q.Count {
			return false
		}
	}
	return true
}

// tolerated reports whether each probe is still possible at each healthy member if
// these nodes are down too.
func (t *trial) tolerated(nodes ...*node) bool {
	for _, n := range nodes {
		defer func(was fault) { n.fault = was }(n.fault) //nolint:gocritic // all are restored at the end
		n.fault = down
	}
	for _, n := range t.healthy() {
		for _, p := range t.work.Probes() {
			if n.client() == nil || !t.possible(n.client(), p) {
				return false
			}
		}
	}
	return len(t.healthy()) > 0
}

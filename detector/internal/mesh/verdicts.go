package mesh

import (
	"slices"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/machine"
)

// A member that stalls begins its suspicions late, and Lifeguard lengthens them. So
// that it does not lag far behind the cluster, a suspicion ends early once
// enoughVerdicts others have declared the suspect dead, and the suspect has ignored
// enoughChecks pings of this node.
const (
	enoughVerdicts = 3
	enoughChecks   = 2
)

// evidence is what speaks against one incarnation of a peer.
type evidence struct {
	incarnation detector.Incarnation
	verdicts    []machine.NodeID // the members that have declared it dead
	checks      int
}

// evidenceOn returns the evidence against the latest known incarnation of a peer.
func (n *Node) evidenceOn(p *peer) *evidence {
	if m, _ := n.prober.Member(p.id); p.evidence == nil || p.evidence.incarnation < m.Incarnation {
		p.evidence = &evidence{incarnation: m.Incarnation}
	}
	return p.evidence
}

// countVerdict notes that the sender has declared a peer dead. A sender that has
// returned within the retention may have done so in a partition, and does not count.
func (n *Node) countVerdict(sender, p *peer, incarnation detector.Incarnation) {
	if sender.status != detector.Alive || n.now-sender.arrived < retention*n.interval {
		return
	}
	if e := n.evidenceOn(p); e.incarnation == incarnation && len(e.verdicts) < enoughVerdicts && !slices.Contains(e.verdicts, sender.id) {
		e.verdicts = append(e.verdicts, sender.id)
	}
}

// followVerdicts declares the suspects dead against which there is enough evidence.
func (n *Node) followVerdicts() {
	for _, p := range slices.Clone(n.suspects) {
		if e := n.evidenceOn(p); len(e.verdicts) >= enoughVerdicts && e.checks >= enoughChecks {
			n.declare(p, detector.Dead)
		}
	}
}

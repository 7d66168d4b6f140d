package detector

import (
	"slices"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// Admit is for Tenet's own gossip, which discovers members itself. It adds an
// unknown member as alive, without gossip about it.
func (p *Prober) Admit(_ private.Key, id machine.NodeID, incarnation Incarnation, out *machine.Output) {
	if _, known := p.find(id); !known {
		p.set(Member{id, incarnation, Alive}, out)
	}
}

// Forget is for Tenet's own gossip. It removes another member that is dead or has
// left. From then on the host must withhold updates about that member, because a
// stale one would add it again.
func (p *Prober) Forget(_ private.Key, id machine.NodeID, out *machine.Output) {
	at, known := p.find(id)
	if !known || id == p.id || p.table[at].status < Dead {
		return
	}
	if p.pending.target == id {
		p.closeProbe(out)
	}
	if p.table[at].status == Dead {
		p.dead--
	}
	p.table = slices.Delete(p.table, at, at+1)
	p.requeueRumors()
}

// requeueRumors rebuilds the rumors after the group has shrunk. A smaller group
// sends each rumor less often, and a small one has none.
func (p *Prober) requeueRumors() {
	p.rumors = rumors{}
	enough := p.enough()
	for i := range p.table {
		e := &p.table[i]
		if p.small() || int(e.sent) >= enough {
			e.sent = quiet
			continue
		}
		p.rumors.level[e.sent] = append(p.rumors.level[e.sent], e.id)
		p.rumors.n++
	}
}

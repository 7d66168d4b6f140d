package named

import (
	"math/rand/v2"
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// trading is a random run with small amounts, for checks that follow each step.
// All nodes crash, also in the middle of a write, a node may join, and messages are
// lost, duplicated and reordered.
type trading struct {
	*world
	random *rand.Rand
	late   []letter
	// removes allows node 1 to remove and evict the others.
	removes bool
	// crashed is told which records of the last batch a restarted node has.
	crashed func(n *Node, kept, lost []machine.Record)
}

func (tr *trading) anyNode() machine.NodeID { return machine.NodeID(1 + tr.random.IntN(len(tr.nodes))) }

func (tr *trading) act() {
	id := tr.anyNode()
	p := tr.node(id)
	switch choice := tr.random.IntN(60); {
	case choice < 4:
		tr.request(id, Call{Key: stock, Amount: 1 + tr.random.Int64N(3)})
	case choice < 10:
		tr.request(id, Call{Key: stock, Amount: -1 - tr.random.Int64N(2)})
	case choice < 12: // with a second counter, a stream needs several packets
		tr.request(id, Call{Key: views, Amount: 1})
	case choice < 13:
		tr.crash(id)
	case choice < 14:
		tr.request(id, Drain)
	case choice < 16:
		tr.changeMembers(id)
	case choice < 19:
		p.isolated = tr.random.IntN(4) == 0
	case choice < 22 && len(tr.network) > 0:
		tr.delay()
	case choice < 25 && len(tr.late) > 0:
		tr.deliver(tr.late[tr.random.IntN(len(tr.late))])
	case choice < 30:
		p.spreading.age = spreadTicks // so that rights spread during the faults
		tr.tick()
	case choice < 33:
		tr.sync(id)
	default:
		tr.round()
	}
	tr.tear()
}

// tear crashes a node now and then whose batch has several records.
func (tr *trading) tear() {
	for _, p := range tr.nodes {
		if len(p.writing.Records) > 1 && tr.random.IntN(3) == 0 {
			tr.crash(p.self.node)
		}
	}
}

func (tr *trading) crash(id machine.NodeID) {
	p := tr.node(id)
	batch := p.writing.Records
	kept := tr.random.IntN(len(batch) + 1)
	tr.write(p.disk, batch[:kept])
	tr.restart(id, p.disk)
	tr.crashed(p.Node, batch[:kept], batch[kept:])
}

func (tr *trading) changeMembers(id machine.NodeID) {
	joiner := machine.NodeID(len(tr.nodes))
	switch choice := tr.random.IntN(4); {
	case choice < 2 || id == 1 || !tr.removes:
		tr.request(id, Member{ID: joiner, Status: Joining})
	case choice == 2:
		tr.request(tr.anyNode(), Member{ID: id, Status: Leaving})
	default: // only one node evicts, so never both sides of a partition
		tr.request(1, Member{ID: id, Status: Evicted})
	}
}

// delay takes a message out of the network. It may arrive later, and many times.
func (tr *trading) delay() {
	const maxLate = 6
	i := tr.random.IntN(len(tr.network))
	tr.late = append(tr.late, tr.network[i])
	tr.network = slices.Delete(tr.network, i, i+1)
	if len(tr.late) > maxLate {
		tr.late = tr.late[1:]
	}
}

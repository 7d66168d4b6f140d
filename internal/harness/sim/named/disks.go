package named

import (
	"bytes"
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

const (
	// callTimeout limits a call of the supervisor at a node.
	callTimeout = 5 * time.Second
)

// wipe restarts a node on an empty volume. At a new address, its former peers
// cannot find it by themselves.
func (f *fleet) wipe(fault sim.Fault, m *sim.Machine) bool {
	p, r := f.podOn(m), fault.Rand()
	if r.IntN(3) == 0 { // a founder must not start another cluster
		p = f.pods[r.IntN(len(f.founders))]
	}
	if !p.stays() {
		return false
	}
	losesAll := f.foundsAlone(p)
	if losesAll && f.log == nil || !f.allowLoss() {
		return false
	}
	if losesAll { // nodes that have met its data never found, and wait for an operator
		f.unprotected = true
	}
	p.mount(f.emptyVolume())
	if r.IntN(4) > 0 {
		f.move(fault, p.machine)
	}
	return true
}

// foundsAlone reports whether a node is the only one of several founders that has data so far.
func (f *fleet) foundsAlone(p *pod) bool {
	othersHaveData := slices.ContainsFunc(f.pods, func(other *pod) bool { return other != p && other.hasData() })
	return len(f.founders) > 1 && p.hasData() && !othersHaveData
}

// rollBack copies a volume, and later restarts the node on the copy.
func (f *fleet) rollBack(fault sim.Fault, m *sim.Machine) bool {
	p := f.podOn(m)
	if !p.stays() {
		return false
	}
	old := p.volume
	old.disk = p.disk.Folder().(interface{ Fork(uint64) *disktest.Disk }).Fork(fault.Seed)
	old.disk.Crash()
	old.rolledBack, old.behind = true, true
	original := p.disk
	f.w.Sleep(fault.For)
	if p.disk != original || !p.stays() || !f.allowLoss() {
		return false
	}
	p.behind = true // the loss counts from now on
	m = p.machine
	defer m.Hold()()
	m.PowerOff()
	// An old copy may lose data that depend on its votes. None do once the others
	// have committed a write without it.
	other := f.find(func(other *pod) bool { return other != p && other.running() })
	if other == nil || f.w.Call(other.process, callTimeout, other.node.work) != nil {
		return false
	}
	if p.disk != original || p.machine != m {
		return false
	}
	p.mount(old)
	return true
}

// restore takes a backup, and later replaces the cluster with it.
func (f *fleet) restore(fault sim.Fault, m *sim.Machine) bool {
	if p := f.podOn(m); p != nil && p.running() {
		f.backUp(p)
	}
	if f.backup == nil {
		return false
	}
	f.w.Sleep(fault.For / 2)
	f.startOver(f.backup, fault.Rand())
	return true
}

func (f *fleet) backUp(p *pod) {
	n := p.node
	b := &backup{count: f.log.acknowledged[n.counter.history]}
	if f.w.Call(p.process, callTimeout, func(ctx context.Context) error { return n.Backup(ctx, &b.file) }) == nil {
		f.backup = b
	}
}

// startOver replaces all volumes at once, with a backup or, if b is nil, with
// empty ones.
func (f *fleet) startOver(b *backup, r *rand.Rand) {
	founders := len(f.founders)
	// Each node is restored as a cluster of its own, unless the founders get Peers.
	peers, count := replicated.Peers{1: "localhost:7000"}, len(f.pods)
	switch choice := r.IntN(4); {
	case b == nil:
		peers, count = f.peers(), 0
	case choice == 0 || f.numbered:
		peers, count = f.peers(), founders
	case choice == 1:
		count = 1
	}
	var volumes []volume
	for i := range f.pods {
		v := f.emptyVolume()
		if i < count {
			f.restoreOn(v, b, machine.NodeID(min(i+1, len(peers))), peers)
		}
		volumes = append(volumes, v)
	}
	if founders != len(f.founders) { // the list has been edited meanwhile
		return
	}
	f.w.Logf("supervisor: all volumes are replaced, %d with a backup for the nodes %v", count, peers.IDs())
	for i, p := range f.pods {
		p.mount(volumes[i])
	}
	f.setFounders(len(f.founders))
	f.start(f.pods[:founders]) // a new cluster needs all of them
	f.era = newEra(len(peers), b)
	f.log.forget()
}

// restoreOn restores a backup outside the cluster, where no fault hits the disk.
func (f *fleet) restoreOn(v volume, b *backup, id machine.NodeID, peers replicated.Peers) {
	tool := f.w.Outside("supervisor")
	defer tool.Kill()
	c := f.w.LogConfig()
	c.ID, c.Peers = id, peers
	c.Logger, c.Folder, c.Network = tool.Logger, tool.Mount(v.disk), tool.Network
	restore := func(context.Context) error { return replicated.Restore(c, bytes.NewReader(b.file.Bytes())) }
	if err := f.w.Call(tool, sim.RecoveryBound, restore); err != nil {
		f.w.Failf("a backup can be restored", "%v", err)
	}
}

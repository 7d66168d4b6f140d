package group

import (
	"time"

	"github.com/tenet-go/tenet/machine"
)

// maxRetained is how many bytes of blocks may commit while peers delay a truncation.
const maxRetained = checkpointBytes

// retention delays the truncation of the log for peers to which this node transfers a
// snapshot or a large block. Without the later blocks, they would need the next
// snapshot. It is deterministic. The delay ends after maxRetained, or if the
// transfer stalls.
type retention struct {
	patience int         // the ticks for which a peer may make no progress
	peers    []straggler // by node
	view     uint64      // up to which the log is to be truncated
	bytes    int         // committed since a truncation was last allowed
}

type straggler struct {
	final uint64 // the view of its last committed block, unverified
	ticks int    // how much longer the log is kept for it
}

// keepFor records a transfer to a peer.
func (r *retention) keepFor(peer machine.NodeID) { r.peers[peer-1].ticks = r.patience }

// reported records the view of a peer's last committed block.
func (r *retention) reported(peer machine.NodeID, final uint64) {
	p := &r.peers[peer-1]
	if p.ticks > 0 && p.final < final && final < r.view {
		p.ticks = r.patience
	}
	p.final = max(p.final, final)
}

// tick reports whether the log may be truncated up to a view.
func (r *retention) tick(view uint64) (allowed bool) {
	r.view, allowed = view, true
	for i := range r.peers {
		p := &r.peers[i]
		if p.ticks == 0 || r.bytes > maxRetained {
			p.ticks = 0
			continue
		}
		p.ticks--
		allowed = allowed && p.final >= view
	}
	if allowed {
		r.bytes = 0
	}
	return allowed
}

// pace decides how fast the source of a snapshot must be. A faulty source must not
// hold up the node, and a slow network must be no obstacle. It is deterministic.
type pace struct {
	timeout time.Duration // Config.Timeout
	sources int           // f+1, of which one is correct
	slow    int           // transfers that were too slow, since the node fell behind
	fastest time.Duration // the least time for each chunk in these
}

// tooSlow records a transfer that was aborted.
func (p *pace) tooSlow(took time.Duration, chunks int) {
	if each := took / time.Duration(max(chunks, 1)); p.slow == 0 || each < p.fastest {
		p.fastest = each
	}
	p.slow++
}

// limits returns how long the chunks of a snapshot may take on average, and at most. After
// f+1 slow transfers, the required rate is a quarter of their best. It then keeps halving.
func (p *pace) limits(size uint64) (mean, most time.Duration) {
	mean, most = p.timeout/chunksPerTick, chunkTicks*p.timeout
	rounds := p.slow / p.sources
	if rounds == 0 {
		return mean, most
	}
	mean, most = max(mean, 2*p.fastest), most+transferTime(int(min(size, chunkBytes)))
	for ; rounds > 0 && mean < most; rounds-- {
		mean *= 2
	}
	return min(mean, most), most
}

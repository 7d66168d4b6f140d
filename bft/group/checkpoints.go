package group

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/bft"
	"github.com/tenet-go/tenet/bft/group/internal/format"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/fileerr"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/shortage"
	"github.com/tenet-go/tenet/machine"
)

var (
	markProof     = sched.NewMark("bft: a node reports a proof of equivocation")
	markCertified = sched.NewMark("bft: a node's snapshot is certified")
	markChunk     = sched.NewMark("bft: a chunk of a snapshot arrives")
	markRejected  = sched.NewMark("bft: a fetched snapshot has the wrong hash")
	markInstalled = sched.NewMark("bft: a fetched snapshot is installed")
)

const (
	// chunkBytes is the size of the chunks in which snapshots travel.
	chunkBytes = 256 << 10
	// chunkTicks is how many times Config.Timeout a chunk may take at first.
	chunkTicks = 8
	// chunksPerTick is the rate that a source must keep at first.
	chunksPerTick = 32
)

// checkpoints takes, certifies, serves and fetches snapshots.
//
// All nodes take a snapshot after the same blocks, and sign its hash. A node
// truncates its log only to a snapshot that it stores with f+1 signatures. So
// whoever lacks those blocks can fetch the snapshot from it, and verify it.
type checkpoints struct {
	n      *Node
	store  store
	wake   signal
	chunks signal
	free   chan struct{} // holds a value while a job is submitted or written
	// awaited means that the execution of blocks waits for the previous job.
	awaited atomic.Bool

	// These belong to the goroutine of run.
	pending     *snapshotFile // the node's newest snapshot, until it is certified
	uncertified int           // snapshots in a row
	source      machine.NodeID
	pace        pace

	// The remaining fields are guarded by Node.mu.
	job     *job
	failure error                // of the application or for a shortage, in the last job
	stable  format.Certificate   // of the stored snapshot
	votes   []format.Certificate // the latest of each node
	offers  []format.Certificate // what each peer claims to store, unverified
	// best is the highest valid certificate seen. Nothing else says how far the
	// cluster is (scenario Y19). due is best as of one to two ticks ago.
	best, bestAtTick, due format.Certificate
	// stableAtTick is stable as of the last tick.
	stableAtTick, compacted bft.Checkpoint
	wanted, chunk           format.Message // the request in flight, and its response
	wantedFrom              machine.NodeID
	pins                    []*pin // by node
	retention               retention
}

// job is a state of which a snapshot is due.
type job struct {
	bft.Checkpoint
	header []byte
	state  io.WriterTo
}

func (j *job) release() {
	if c, ok := j.state.(io.Closer); ok {
		_ = c.Close() // it only releases the view
	}
}

// pin keeps a snapshot readable for a peer that fetches it, even after a newer
// one has replaced it.
type pin struct {
	format.Snapshot
	file disk.File
	idle int // ticks
}

func (c *checkpoints) init(n *Node) {
	nodes := len(n.keys.Nodes)
	*c = checkpoints{
		n: n, wake: newSignal(), chunks: newSignal(), free: make(chan struct{}, 1),
		votes: make([]format.Certificate, nodes), offers: make([]format.Certificate, nodes), pins: make([]*pin, nodes),
		pace:      pace{timeout: n.timeout, sources: n.keys.Faulty() + 1},
		retention: retention{patience: chunkTicks + int(transferTime(chunkBytes)/n.timeout), peers: make([]straggler, nodes)},
	}
	c.source = n.id
	c.nextSource()
}

func (c *checkpoints) nextSource() {
	for ok := false; !ok; ok = c.source != c.n.id {
		c.source = c.source%machine.NodeID(len(c.votes)) + 1
	}
}

// open restores the stored snapshot. A corrupt one is fetched again from a peer.
func (c *checkpoints) open(config *Config) (err error) {
	if c.store, err = openStore(config); err != nil {
		return err
	}
	certificate, file, err := c.store.load()
	if file == nil {
		return err
	}
	defer file.Close() //nolint:errcheck // it is only read
	if err == nil && !c.n.keys.VerifyCertificate(certificate, c.n.keys.Faulty()+1) {
		err = errCorrupt
	}
	if err == nil {
		err = verifyContent(file, certificate.Snapshot)
	}
	if errors.Is(err, errCorrupt) {
		c.n.logger.Error("the stored snapshot is corrupt: the node will fetch one from its peers", "error", err)
		return nil
	} else if err != nil {
		return fmt.Errorf("bft: read the snapshot: %w", fileerr.Explain(err))
	}
	c.stable, c.best = certificate, certificate
	return c.n.restore(certificate.Snapshot, file)
}

// submit passes a job to run. It waits for the previous one, so that no node
// leaves out a snapshot that the others sign.
func (c *checkpoints) submit(j *job) {
	n := c.n
	c.awaited.Store(true)
	defer c.awaited.Store(false)
	select {
	case sched.Slot(n.rt, c.free) <- struct{}{}:
	case <-sched.Wait(n.rt, n.ctx.Done()):
		j.release()
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.ctx.Err() != nil { // run may have returned
		j.release()
		return
	}
	c.job = j
	c.wake.raise()
}

// run does all writing of snapshots, until the node stops.
func (c *checkpoints) run() {
	n := c.n
	defer func() { c.pending.close() }()
	for stopping := false; !stopping; {
		select {
		case <-sched.Case(n.rt, c.wake):
		case <-sched.Wait(n.rt, n.ctx.Done()):
		}
		n.mu.Lock()
		j, due, reachable := c.job, c.due, n.backlog.reachable()
		c.job, stopping = nil, n.ctx.Err() != nil
		n.mu.Unlock()
		var err error
		if j != nil {
			err = c.take(j)
			<-sched.Wait(n.rt, c.free)
		}
		if err == nil {
			err = c.certify()
		}
		if due.Height <= reachable {
			c.pace.slow = 0
		} else if err == nil {
			err = c.fetch()
		}
		if shortage.Is(err) {
			c.outlast(err)
		} else if err != nil && n.ctx.Err() == nil {
			n.group.Fail(fmt.Errorf("bft: snapshot: %w", err))
		}
	}
}

// The names of the snapshots that are not certified yet.
const (
	takenFile   = "taken"
	fetchedFile = "fetched"
)

// outlast reports a lack of space or descriptors, and gives back the space of unfinished
// files. The state is intact, and the next checkpoint brings another attempt.
func (c *checkpoints) outlast(cause error) {
	// A file that remains is removed before the next attempt.
	_ = c.store.folder.Remove(fetchedFile)
	if c.pending == nil {
		_ = c.store.folder.Remove(takenFile)
	}
	c.n.mu.Lock()
	defer c.n.mu.Unlock()
	c.failure = fmt.Errorf("the log keeps growing until a snapshot can be stored: %w; %s", cause, shortage.Remedy(cause))
}

// take writes a snapshot, and announces its hash.
func (c *checkpoints) take(j *job) error {
	defer j.release()
	n := c.n
	if j.Height <= n.Status().Checkpoint {
		return nil
	}
	if c.uncertified++; c.uncertified > 4 && c.uncertified&(c.uncertified-1) == 0 {
		n.logger.Warn("no other node has confirmed this node's snapshots, so its log keeps growing: equal states must write equal snapshots",
			"snapshots", c.uncertified)
	}
	c.pending.close()
	c.pending = nil
	f, err := c.store.create(n.ctx, takenFile)
	if err != nil {
		return err
	}
	if _, err = f.Write(j.header); err == nil {
		_, err = j.state.WriteTo(f)
	}
	if errors.Is(err, errNoSnapshot) {
		// The state is intact. Stopping would end all nodes, since all fail alike.
		f.close()
		n.mu.Lock()
		defer n.mu.Unlock()
		c.failure = err
		return nil
	}
	if err != nil {
		f.close()
		return err
	}
	s := f.describe(j.Checkpoint)
	vote := format.Certificate{Snapshot: s, Signatures: []bft.Signature{{Signer: n.id, Bytes: n.keys.SignSnapshot(s)}}}
	n.mu.Lock()
	c.pending, c.votes[n.id-1] = f, vote
	c.failure = nil
	n.mu.Unlock()
	n.tellAll(format.Message{Kind: format.Vote, Certificate: vote})
	return nil
}

// certify stores the pending snapshot once f+1 nodes have signed it.
func (c *checkpoints) certify() error {
	n := c.n
	n.mu.Lock()
	certificate, stored := format.Certificate{Snapshot: c.votes[n.id-1].Snapshot}, c.stable.Height
	for _, v := range c.votes {
		if v.Snapshot == certificate.Snapshot && len(certificate.Signatures) <= n.keys.Faulty() {
			certificate.Signatures = append(certificate.Signatures, v.Signatures...)
		}
	}
	if c.best.Snapshot == certificate.Snapshot {
		certificate = c.best
	}
	n.mu.Unlock()
	if c.pending == nil || len(certificate.Signatures) <= n.keys.Faulty() || certificate.Height <= stored {
		return nil
	}
	n.rt.Reach(markCertified)
	f := c.pending
	defer f.close()
	c.pending = nil
	return c.publish(f, certificate)
}

func (c *checkpoints) publish(f *snapshotFile, certificate format.Certificate) error {
	if err := c.store.publish(f, certificate); err != nil {
		return err
	}
	c.n.mu.Lock()
	defer c.n.mu.Unlock()
	c.stable, c.uncertified = certificate, 0
	if shortage.Is(c.failure) {
		c.failure = nil
	}
	c.consider(certificate)
	return nil
}

// consider notes a valid certificate. The caller holds Node.mu.
func (c *checkpoints) consider(certificate format.Certificate) {
	if certificate.Height > c.best.Height {
		c.best = certificate
	}
}

// tick repeats the announcements. Truncating the log and fetching a snapshot both
// wait for a tick, so that a node that is just behind catches up by blocks.
func (c *checkpoints) tick() {
	n := c.n
	n.mu.Lock()
	stable, vote := c.stable, c.votes[n.id-1]
	if c.retention.tick(c.stableAtTick.View) && c.stableAtTick != c.compacted {
		c.compacted = c.stableAtTick
		n.group.Request(compacting, bft.Compact{Checkpoint: c.compacted})
	}
	c.stableAtTick, c.due, c.bestAtTick = stable.Checkpoint, c.bestAtTick, c.best
	n.mu.Unlock()
	if stable.Height > 0 {
		n.tellAll(format.Message{Kind: format.Stable, Certificate: stable})
	}
	if vote.Height > stable.Height {
		n.tellAll(format.Message{Kind: format.Vote, Certificate: vote})
	}
	c.unpin(false)
	c.wake.raise()
}

// receive handles a peer's message.
func (c *checkpoints) receive(from machine.NodeID, m format.Message) {
	n, certificate := c.n, m.Certificate
	n.mu.Lock()
	best, vote := c.best, c.votes[from-1]
	if m.Kind == format.Chunk && from == c.wantedFrom && m.Height == c.wanted.Height && m.Offset == c.wanted.Offset {
		c.chunk = m
		c.chunks.raise()
	} else if m.Kind == format.Stable {
		c.offers[from-1] = certificate
	}
	n.mu.Unlock()
	switch {
	case m.Kind == format.Fetch:
		n.tell(from, format.Message{Kind: format.Chunk, Height: m.Height, Offset: m.Offset, Data: c.read(from, m.Height, m.Offset)})
	case m.Kind == format.Stable && certificate.Height > best.Height && n.keys.VerifyCertificate(certificate, n.keys.Faulty()+1):
		n.mu.Lock()
		defer n.mu.Unlock()
		c.consider(certificate)
		c.wake.raise()
	case m.Kind == format.Vote && certificate.Snapshot != vote.Snapshot && n.keys.VerifyCertificate(certificate, 1) && certificate.Signatures[0].Signer == from:
		n.mu.Lock()
		defer n.mu.Unlock()
		c.votes[from-1] = certificate
		c.wake.raise()
	}
}

// chunkAt returns the length of a chunk of a snapshot. A simulation has smaller chunks,
// but not so many that their round trips limit a transfer.
func (c *checkpoints) chunkAt(offset, size uint64) uint64 {
	return min(max(uint64(c.n.rt.Buffer(chunkBytes)), size/32), chunkBytes, size-offset)
}

// read returns a chunk for a peer, or "" if the node lacks it. Under load, a snapshot
// is replaced before a peer can request it. Then the node pins and offers the new one.
func (c *checkpoints) read(from machine.NodeID, height, offset uint64) (chunk string) {
	n := c.n
	n.mu.Lock()
	p, stable := c.pins[from-1], c.stable.Height
	c.pins[from-1] = nil // this call owns it now
	c.retention.keepFor(from)
	n.mu.Unlock()
	if p == nil || p.Height != height {
		p.close()
		if stable < height {
			return ""
		}
		certificate, file, err := c.store.load()
		if p = (&pin{Snapshot: certificate.Snapshot, file: file}); err != nil || file == nil {
			p.close()
			return ""
		}
		if p.Height != height {
			n.tell(from, format.Message{Kind: format.Stable, Certificate: certificate})
		}
	}
	if p.Height == height && offset < p.Size {
		b := make([]byte, c.chunkAt(offset, p.Size))
		read, _ := p.file.ReadAt(b, int64(offset)) // the peer rejects a short chunk
		chunk = string(b[:read])
	}
	n.mu.Lock()
	p.idle, p, c.pins[from-1] = 0, c.pins[from-1], p
	n.mu.Unlock()
	p.close()
	return chunk
}

func (p *pin) close() {
	if p != nil && p.file != nil {
		_ = p.file.Close() // it was only read
	}
}

// unpin closes the pins that are no longer read, or all.
func (c *checkpoints) unpin(all bool) {
	c.n.mu.Lock()
	unused := slices.Clone(c.pins)
	for i, p := range c.pins {
		if p != nil && p.idle < c.retention.patience && !all {
			p.idle, unused[i] = p.idle+1, nil
		} else {
			c.pins[i] = nil
		}
	}
	c.n.mu.Unlock()
	for _, p := range unused {
		p.close()
	}
}

// fetch tries to install a snapshot from one peer. The next call uses the next
// peer even after a success, or a faulty one could keep this node behind.
func (c *checkpoints) fetch() error {
	defer c.nextSource()
	n := c.n
	n.mu.Lock()
	best := c.best
	n.mu.Unlock()
	slow := c.pace.slow
	if err := c.transfer(best); err != nil || !c.needs(best) || c.pace.slow > slow {
		return err
	}
	// The source may have a newer snapshot by now. Or it has an older one: a faulty node
	// can complete the certificate of a snapshot that its only correct signer has discarded.
	n.mu.Lock()
	offer := c.offers[c.source-1]
	n.mu.Unlock()
	if offer.Height != best.Height && c.needs(offer) && n.keys.VerifyCertificate(offer, n.keys.Faulty()+1) {
		return c.transfer(offer)
	}
	return nil
}

// needs reports whether a snapshot is beyond the blocks that the node has.
func (c *checkpoints) needs(certificate format.Certificate) bool {
	c.n.mu.Lock()
	defer c.n.mu.Unlock()
	return certificate.Height > c.n.backlog.reachable()
}

// transfer fetches and installs a snapshot. It gives up if the source fails or is
// too slow, or if the node catches up by blocks.
func (c *checkpoints) transfer(certificate format.Certificate) error {
	n := c.n
	mean, most := c.pace.limits(certificate.Size)
	f, err := c.store.create(n.ctx, fetchedFile)
	if err != nil {
		return err
	}
	defer f.close()
	begun, chunks := n.rt.Now(), 0
	deadline := begun.Add(most)
	for reported := n.rt.Now(); f.size < certificate.Size; deadline = deadline.Add(mean) {
		if !c.needs(certificate) {
			return nil
		}
		data, inTime := "", !n.rt.Now().After(deadline)
		if inTime {
			data, inTime = c.request(certificate.Height, f.size, most)
		}
		if !inTime {
			c.pace.tooSlow(n.rt.Since(begun), chunks)
			n.logger.Info("a peer sends a snapshot too slowly: trying the next peer", "from", c.source, "bytes", f.size, "of", certificate.Size)
			return nil
		}
		if uint64(len(data)) != c.chunkAt(f.size, certificate.Size) {
			return nil
		}
		chunks++
		n.rt.Reach(markChunk)
		if _, err := io.WriteString(f, data); err != nil {
			return err
		}
		if n.rt.Since(reported) > 10*time.Second {
			reported = n.rt.Now()
			n.logger.Info("fetching a snapshot", "from", c.source, "bytes", f.size, "of", certificate.Size)
		}
	}
	// The hash covers the position of each chunk (scenario Y20).
	if f.describe(certificate.Checkpoint) != certificate.Snapshot {
		n.rt.Reach(markRejected)
		n.logger.Warn("a peer has sent a snapshot with the wrong hash: trying the next peer", "from", c.source, "height", certificate.Height)
		return nil
	}
	if err := c.publish(f, certificate); err != nil {
		return err
	}
	n.rt.Reach(markInstalled)
	n.logger.Info("installing a certified snapshot", "from", c.source, "height", certificate.Height)
	if err := n.restore(certificate.Snapshot, f.file); err != nil {
		return err
	}
	n.group.Request(compacting, bft.Compact{Checkpoint: certificate.Checkpoint})
	return nil
}

// request returns a chunk from the source, or "" if there is none.
func (c *checkpoints) request(height, offset uint64, limit time.Duration) (data string, inTime bool) {
	n, m := c.n, format.Message{Kind: format.Fetch, Height: height, Offset: offset}
	n.mu.Lock()
	c.wanted, c.wantedFrom, c.chunk = m, c.source, format.Message{}
	n.mu.Unlock()
	n.tell(c.source, m)
	timeout := n.rt.NewTimer(limit)
	defer timeout.Stop()
	for {
		select {
		case <-sched.Case(n.rt, c.chunks):
		case <-sched.Case(n.rt, timeout.C):
			return "", false
		case <-sched.Wait(n.rt, n.ctx.Done()):
			return "", true
		}
		n.mu.Lock()
		chunk := c.chunk
		n.mu.Unlock()
		if chunk.Kind == format.Chunk {
			return chunk.Data, true
		}
	}
}

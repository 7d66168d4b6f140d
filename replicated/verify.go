package replicated

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/backoff"
	"github.com/tenet-go/tenet/rsm"
)

// Verification is the result of [Node.Verify].
type Verification struct {
	// Index is the log index at which the states were hashed.
	Index uint64 `json:"index"`
	// Members has the voters and learners, sorted by node ID.
	Members []MemberDigest `json:"members"`
}

// MemberDigest is one member's part of a Verification.
type MemberDigest struct {
	ID machine.NodeID `json:"id"`
	// Digest is the SHA-256 hash of what the view of rsm.Digester writes, in
	// hexadecimal. If it is empty, Problem is the reason.
	Digest  string `json:"digest,omitempty"`
	Problem string `json:"problem,omitempty"`
	// Diverged means that the member is known to differ from a majority.
	Diverged bool `json:"diverged,omitempty"`
}

// err returns nil if all members have the same digest.
func (v Verification) err() error {
	var all []string
	var digest string
	var differ, missing bool
	for _, m := range v.Members {
		digest = cmp.Or(digest, m.Digest)
		differ, missing = differ || m.Diverged || m.Digest != "" && m.Digest != digest, missing || m.Digest == ""
		all = append(all, fmt.Sprintf("node %d: %s", m.ID, cmp.Or(m.Problem, fmt.Sprintf("%.12s", m.Digest))))
	}
	switch {
	case differ:
		return fmt.Errorf("replicated: %w at log index %d (%s): see docs/build/upgrades.md", ErrDiverged, v.Index, strings.Join(all, "; "))
	case missing:
		return fmt.Errorf("replicated: not all members have hashed their state at log index %d (%s)", v.Index, strings.Join(all, "; "))
	}
	return nil
}

// verifyTag begins the log entry at which the members hash their state. A nonce
// follows, and the epochs of the members that are to do so. A node that replays
// the entry after a restart has another epoch, and ignores it.
const verifyTag = "\xffverify"

const noDigester = "the application does not implement rsm.Digester, which is needed because equal states may have different snapshots"

// Verify compares the application's state on all voters and learners. Each
// hashes the view of [rsm.Digester] at the same log index, in the background.
// A member that differs from a majority of the voters stops with a
// [*DivergedError].
//
// The error is nil only if all members report the same digest. It matches
// [ErrDiverged] if two digests differ. If a member has no digest, for example
// because it is down, Verify returns the other digests and an error. Versions of
// the application may write equal states differently, so a different digest from
// another version counts as none.
//
// A node hashes one view at a time, so Verify first waits for earlier calls.
// When ctx ends, Verify returns, but the members finish hashing. On a witness,
// it fails with ErrWitness.
func (n *Node) Verify(ctx context.Context) (v Verification, err error) {
	if _, ok := n.app.(rsm.Digester); !ok {
		return v, errors.New("replicated: cannot verify the state: " + noDigester)
	}
	select {
	case sched.Slot(n.rt, n.comparing.verifier) <- struct{}{}:
		defer func() { <-sched.Wait(n.rt, n.comparing.verifier) }()
	case <-sched.Wait(n.rt, ctx.Done()):
		return v, fmt.Errorf("replicated: verify the state: %w", ctx.Err())
	}
	var index uint64
	var epochs []uint64
	for retry := (backoff.Delay{}); err == nil && index == 0; {
		if index, epochs, err = n.proposeVerify(ctx); err == nil && index == 0 {
			err = retry.Wait(ctx, n.rt, n.Done())
		}
	}
	if err != nil {
		return v, fmt.Errorf("replicated: verify the state: %w", err)
	}
	err = n.awaitNotes(ctx, func(c *comparing, alive func(*peer) bool) (complete bool) {
		v, complete = c.verification(index, epochs, alive)
		return complete
	})
	if err != nil { // the node may have stopped because of the latest digests
		n.withComparer(func(c *comparing) { v, _ = c.verification(index, epochs, func(*peer) bool { return true }) })
	}
	return v, errors.Join(v.err(), err)
}

// proposeVerify waits until no member is hashing, and proposes a verify entry
// for those that respond. index is 0 if the caller must retry.
func (n *Node) proposeVerify(ctx context.Context) (index uint64, epochs []uint64, err error) {
	if err := n.Read(ctx, func() {}); err != nil {
		return 0, nil, err
	}
	mark, err := n.pollPeers(ctx, 0)
	if err != nil {
		return 0, nil, err
	}
	var entry []byte
	err = n.awaitNotes(ctx, func(c *comparing, alive func(*peer) bool) (idle bool) {
		idle, epochs = !c.self.state.hashing(), []uint64{c.self.epoch}
		for _, p := range c.peers {
			if p.echo > mark && !p.cold && alive(p) {
				idle, epochs = idle && !p.state.hashing(), append(epochs, p.epoch)
			}
		}
		c.nonce, c.entry = nonce(n.rt), 0
		entry = wire.AppendUintList(wire.AppendUint([]byte(verifyTag), c.nonce), epochs)
		return idle
	})
	if err != nil {
		return 0, nil, err
	}
	if _, err := n.propose(ctx, string(entry), time.Time{}); err != nil {
		return 0, nil, err
	}
	if err := n.Read(ctx, func() {}); err != nil {
		return 0, nil, err
	}
	n.withComparer(func(c *comparing) { index = c.entry })
	return index, epochs, nil
}

// verification returns what is known about the digests at index, and whether
// more can be expected.
func (c *comparing) verification(index uint64, epochs []uint64, alive func(*peer) bool) (v Verification, complete bool) {
	v.Index, complete = index, true
	for _, p := range append([]*peer{{id: c.id, announcement: c.self}}, c.peers...) {
		m := MemberDigest{ID: p.id, Diverged: p.diverged != 0}
		switch {
		case p.state.index == index && p.state.digest != "" && p.state != c.self.state && p.version != c.self.version:
			m.Problem = fmt.Sprintf("it runs version %d of the application, whose digest may differ from that of version %d", p.version, c.self.version)
		case p.state.index == index && !p.state.hashing():
			m.Digest, m.Problem = p.state.digest, p.state.problem
		case m.Diverged && p.id != c.id && (!alive(p) || !slices.Contains(epochs, p.epoch)):
			m.Problem = fmt.Sprintf("it has diverged at log index %d", p.diverged)
		case p.id != c.id && !alive(p):
			m.Problem = "no response"
		case p.state.index != index && p.cold:
			m.Problem = "it is a cold standby"
		case p.state.index != index && !slices.Contains(epochs, p.epoch):
			m.Problem = "it did not respond in time, has restarted or restored a snapshot, or runs an older Tenet"
		case p.state.index != index && p.passed >= index:
			m.Problem = "it was busy with another verification"
		default:
			m.Problem, complete = "it has not finished", false
		}
		v.Members = append(v.Members, m)
	}
	slices.SortFunc(v.Members, func(a, b MemberDigest) int { return cmp.Compare(a.ID, b.ID) })
	for _, winner := range v.Members {
		if winner.Digest != "" && c.majority(func(id machine.NodeID) bool {
			return slices.ContainsFunc(v.Members, func(m MemberDigest) bool { return m.ID == id && m.Digest == winner.Digest })
		}) {
			for i, m := range v.Members {
				v.Members[i].Diverged = m.Diverged || m.Digest != "" && m.Digest != winner.Digest
			}
		}
	}
	return v, complete
}

// hashState applies a control entry. The applier's lock is held.
func (n *Node) hashState(index uint64, entry string) {
	rest, tagged := strings.CutPrefix(entry, verifyTag)
	if !tagged {
		return
	}
	r := wire.OfString(rest)
	nonce, start := r.Uvarint("the nonce"), false
	n.withComparer(func(c *comparing) {
		for range r.Count("the number of epochs") {
			start = r.Uvarint("an epoch") == c.self.epoch || start
		}
		if nonce == c.nonce && c.entry == 0 {
			c.entry = index
		}
		c.self.passed = index
		if start = start && !c.self.state.hashing(); start {
			c.self.state = stateDigest{index: index}
		}
	})
	app, ok := n.app.(rsm.Digester)
	switch {
	case start && !ok:
		n.hashed(stateDigest{index: index, problem: noDigester})
	case start:
		view := app.Digest()
		n.background.Go(n.rt, func() { n.hashed(n.hashView(index, view)) })
	}
}

// hashView hashes a view, and closes it.
func (n *Node) hashView(index uint64, view io.WriterTo) stateDigest {
	n.config.Logger.Info("hashing the application's state", "group", n.number, "index", index)
	hash := sha256.New()
	_, err := view.WriteTo(whileRunning{n, hash})
	if closer, ok := view.(io.Closer); ok {
		err = errors.Join(err, closer.Close())
	}
	if err != nil {
		return stateDigest{index: index, problem: fmt.Sprintf("hashing failed: %.200v", err)}
	}
	return stateDigest{index: index, digest: hex.EncodeToString(hash.Sum(nil))}
}

// whileRunning is a writer that fails once the node has stopped.
type whileRunning struct {
	node *Node
	to   io.Writer
}

func (w whileRunning) Write(b []byte) (int, error) {
	if err := w.node.Err(); err != nil {
		return 0, err
	}
	return w.to.Write(b)
}

// hashed announces the state's digest, and compares it with those of the peers.
func (n *Node) hashed(s stateDigest) {
	n.withComparer(func(c *comparing) {
		c.self.state = s
		c.poll()
		c.judgeState()
		c.changed.Notify()
		signal(c.urgent)
	})
	n.logDivergence()
}

func verifyKind(group uint64) string { return fmt.Sprintf("verification of group %d", group) }

// serveVerify runs Verify for a client.
func (n *Node) serveVerify(conn net.Conn) {
	n.serveTool(conn, func(ctx context.Context, w io.Writer) error {
		if err := n.requireAdmin(conn); err != nil {
			return err
		}
		v, err := n.Verify(ctx)
		switch {
		case n.Err() != nil || errors.Is(err, ErrWitness):
			return conn.Close() // the client tries another node
		case v.Index == 0:
			return err
		}
		return json.NewEncoder(w).Encode(v)
	})
}

// Verify is like [Node.Verify]. With TLS.Roles, it needs the role admin.
func (c *Client) Verify(ctx context.Context) (v Verification, err error) {
	l, err := c.connected(ctx)
	if err != nil {
		return v, err
	}
	c.mu.Lock()
	others := slices.DeleteFunc(slices.Clone(c.book.addresses), func(a string) bool { return a == l.address })
	c.mu.Unlock()
	// The first node may stop because it has diverged, or run 20c9781.
	for _, address := range append([]string{l.address}, others...) {
		reached := false
		err = fetch(ctx, address, c.config, verifyKind, func(r io.Reader) error {
			reached = true
			return json.NewDecoder(r).Decode(&v)
		})
		if err == nil {
			return v, v.err()
		}
		if err = fmt.Errorf("replicated: verify the state through the node at %s: %w", address, err); ctx.Err() != nil || reached && !errors.Is(err, errLost) {
			break
		}
	}
	return Verification{}, err
}

package finder

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/lookup"
	"github.com/tenet-go/tenet/internal/pinning"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated/internal/lifecycle"
	"github.com/tenet-go/tenet/replicated/internal/link"
	"github.com/tenet-go/tenet/replicated/internal/message"
)

// The pause between two dials of a search doubles from minPause to maxPause.
const (
	minPause = time.Millisecond
	maxPause = time.Second
)

// search is the progress of one call of Connected.
type search struct {
	dials int
	// refusers are the addresses that have rejected the client for good, since the last
	// dial that failed in another way. A count would not do: monitor reorders the
	// addresses too, so a search can come to one of them twice in a row.
	refusers map[string]bool
	// telling is the last refusal by a node of another cluster or release, or nil.
	telling error
}

// candidate is the next step of a search.
type candidate struct {
	current *link.Link // nil before the first connection
	address string
	known   int // the number of addresses
}

// Connected returns the current connection, and dials if there is none. It fails when
// all addresses in a row have permanently rejected the client, or when only nodes of a
// restored cluster respond.
func (f *Finder) Connected(ctx context.Context) (*link.Link, error) {
	select {
	case <-sched.Case(f.rt, f.connecting):
	case <-sched.Wait(f.rt, ctx.Done()):
		return nil, ctx.Err()
	}
	defer func() { f.connecting <- struct{}{} }()

	s := search{refusers: map[string]bool{}}
	for pause := minPause; ; pause = min(2*pause, maxPause) {
		// This is checked after each dial, because monitor may connect meanwhile.
		c, err := f.nextCandidate(s)
		if err != nil {
			return nil, err
		}
		if c.current != nil && c.current.Alive() {
			return c.current, f.open(c.current)
		}

		dialErr := f.dial(ctx, s, c)
		s.dials++
		if dialErr == nil {
			continue
		}
		if isPermanent(dialErr) {
			s.refusers[c.address] = true
		} else {
			clear(s.refusers)
		}
		if pinning.Refused(dialErr) || errors.Is(dialErr, transport.NoCommonVersion) {
			s.telling = fmt.Errorf("replicated: connect to %s: %w", c.address, dialErr)
		}
		if err := f.reasonToStop(dialErr, f.allRefuse(s)); err != nil {
			return nil, fmt.Errorf("replicated: connect to %s: %w", c.address, err)
		}
		select {
		case <-sched.Case(f.rt, f.rt.After(pause)):
		case <-sched.Case(f.rt, f.ctx.Done()): // nextCandidate reports it
		case <-sched.Wait(f.rt, ctx.Done()):
			if s.telling != nil { // it tells more than an address that is down
				return nil, fmt.Errorf("%w: %w", s.telling, ctx.Err())
			}
			return nil, fmt.Errorf("replicated: connect to %s: %w: %w", c.address, dialErr, ctx.Err())
		}
	}
}

func (f *Finder) nextCandidate(s search) (candidate, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if len(f.book.addresses) == 0 {
		return candidate{}, errors.New("replicated: no address to dial")
	}
	// The node that has just failed is tried last.
	if s.dials == 0 && f.current != nil && !f.current.Alive() {
		f.book.postpone(f.current.Address())
	}
	if f.closed {
		return candidate{}, lifecycle.ErrClosed
	}
	c := candidate{current: f.current, address: f.book.addresses[0], known: len(f.book.addresses)}
	// A call must not wait for addresses that may be out of reach, so those are left to
	// monitor, once that runs. But only all addresses together can reject the client.
	if f.opened && len(s.refusers) == 0 {
		c.address = f.book.next()
	} else if address, ok := f.book.firstExcept(s.refusers); ok {
		c.address = address
	}
	return c, nil
}

// allRefuse reports whether each known address has rejected the client.
func (f *Finder) allRefuse(s search) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	_, isOneLeft := f.book.firstExcept(s.refusers)
	return !isOneLeft
}

// dial connects to a candidate, and makes that the current connection unless another
// goroutine was faster.
func (f *Finder) dial(ctx context.Context, s search, c candidate) error {
	f.nextID() // the client is not idle, so monitor redials even if ctx ends too soon
	cancel := func() {}
	if s.dials < c.known-1 {
		// A node without power does not refuse, and others may be up.
		ctx, cancel = f.rt.WithTimeout(ctx, message.HelloInterval)
	}
	next, err := f.Connect(ctx, c.address)
	cancel()

	f.mu.Lock()
	f.book.postpone(c.address)
	f.mu.Unlock()
	if err != nil {
		return err
	}
	replaced := f.replace(c.current, next)
	if !replaced {
		next.Leave()
	}
	return nil
}

// reasonToStop returns the error that ends a search after a failed dial, or nil.
func (f *Finder) reasonToStop(dialErr error, allRefuse bool) error {
	if errors.Is(dialErr, errOtherOrigin) {
		return f.foundRestored(allRefuse)
	}
	if errors.Is(dialErr, pinning.ErrStranger) {
		// The only address may be that of a load balancer with a stray backend. So the
		// client keeps looking for some time, even if all have refused it.
		if !allRefuse {
			return nil
		}
		return f.foundRestored(false)
	}
	if allRefuse {
		return dialErr
	}
	return nil
}

// isPermanent reports whether a rejection is permanent: the client has the wrong
// cluster, origin or role, or an incompatible protocol version.
func isPermanent(err error) bool {
	return errors.Is(err, transport.OtherCluster) ||
		errors.Is(err, errOtherOrigin) ||
		errors.Is(err, pinning.ErrStranger) ||
		errors.Is(err, transport.WrongRole) ||
		errors.Is(err, transport.NoCommonVersion)
}

// open completes the client at its first connection. The caller has taken the value of
// connecting.
func (f *Finder) open(l *link.Link) error {
	if f.opened {
		return nil
	}
	if err := f.config.Opened(l.Limits()); err != nil {
		return err
	}
	f.opened = true
	f.start(f.monitor)
	return nil
}

// Connect makes a new connection to a node of the client's cluster. It does not
// replace the current one.
func (f *Finder) Connect(ctx context.Context, address string) (*link.Link, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer f.rt.OnDone(f.ctx, cancel)()
	// A slow lookup goes on while the client tries other nodes.
	conn, version, err := f.config.Dial(lookup.Keep(ctx, f.ctx), address)
	if errors.Is(err, pinning.ErrReplaced) {
		f.noteReplaced() // also an idle client must learn of it
	}
	if err != nil {
		return nil, err
	}
	l := link.New(f.rt, conn, link.Config{Address: address, Version: version, NextID: f.nextID, Resumed: f.raiseDoubt})

	deadline := f.rt.Now().Add(message.MaxSilence)
	if d, ok := ctx.Deadline(); ok && d.Before(deadline) {
		deadline = d
	}
	_ = conn.SetReadDeadline(deadline) // reading fails too then
	stop := f.rt.OnDone(ctx, l.Close)
	defer stop()
	if err := f.handshake(l); err != nil {
		return nil, errors.Join(err, conn.Close())
	}

	// From here on, the connection must outlive ctx.
	intact := stop()
	if !intact {
		return nil, errors.Join(ctx.Err(), conn.Close())
	}
	started := f.start(func() { f.receive(l) })
	if !started {
		return nil, errors.Join(lifecycle.ErrClosed, conn.Close())
	}
	return l, nil
}

// handshake reads and checks a node's first message.
func (f *Finder) handshake(l *link.Link) error {
	m, err := l.Read()
	if errors.Is(err, io.EOF) {
		return fmt.Errorf("replicated: the node at %s has closed the connection, so it is stopping or does not run group %d: %w",
			l.Address(), f.config.Group, err)
	}
	// The caller has left, or the node is slow. That says nothing about what it is.
	if errors.Is(err, net.ErrClosed) || errors.Is(err, os.ErrDeadlineExceeded) {
		return fmt.Errorf("replicated: no response from %s in time: %w", l.Address(), err)
	}
	first, isHello := m.(message.Hello)
	if err == nil && !isHello {
		err = errors.New("its first message is no greeting")
	}
	if err != nil {
		return fmt.Errorf("replicated: unexpected response from %s, which may not be a Tenet node: %w",
			l.Address(), err)
	}
	if err := f.checkOrigin(first.Origin); err != nil {
		return err
	}
	l.Establish(first)
	f.noteReached(l.Address())
	// Even a removed node may know members that the client does not.
	f.learnMembers(first)
	if first.Removed {
		return fmt.Errorf("replicated: the node at %s was removed from the cluster", l.Address())
	}
	return nil
}

func (f *Finder) noteReached(address string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.book.reached(address)
}

func (f *Finder) learnMembers(h message.Hello) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.book.learn(h.Version, h.Members)
	if f.config.Members != nil {
		f.config.Members(slices.Clone(f.book.members))
	}
}

// receive handles a node's messages until the connection ends or times out.
func (f *Finder) receive(l *link.Link) {
	defer l.Lose()
	defer l.Close()
	defer f.rt.OnDone(f.ctx, l.Close)()
	for {
		m, err := l.Read()
		if err != nil {
			return
		}
		switch m := m.(type) {
		case message.Response:
			l.Deliver(m)
		case message.ResponseBatch:
			l.DeliverBatch(m)
		case message.Hello:
			f.handleHello(l, m)
		case message.Founders:
			// Release 7 sends this.
		case message.Notification:
			l.Notify(m)
		default:
			return
		}
	}
}

// Package gossip runs whole nodes of detector/gossip in virtual time, on a
// simulated network.
package gossip

import (
	"context"
	"log/slog"
	"net"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/bench/detector/group"
	"github.com/tenet-go/tenet/detector/gossip"
)

// Run runs a group with the default configuration.
func Run(t *testing.T, s *group.Script) (record *group.Record) {
	synctest.Test(t, func(t *testing.T) { record = run(t, s) })
	return record
}

func run(t *testing.T, s *group.Script) *group.Record {
	n := &network{script: s, begin: time.Now(), rules: group.NewNetwork(s), record: group.NewRecord(s), sockets: map[string]*socket{}}
	for i := range s.Members {
		n.sockets[address(i)] = &socket{n, i, make(chan datagram), make(chan struct{})}
	}
	var members []*gossip.Node
	for i := range s.Members {
		// They start like the members of package memberlist.
		time.Sleep(time.Duration(i)*time.Second/time.Duration(s.Members) - n.now())
		m, err := gossip.Start(gossip.Config{
			Name: strconv.Itoa(i), Seeds: []string{address((i - 1) / 2)}, Socket: n.sockets[address(i)], Logger: slog.New(slog.DiscardHandler),
		})
		require.NoError(t, err)
		members = append(members, m)
		go n.watch(i, m)
	}
	for _, c := range n.rules.Crashes() {
		time.Sleep(c.At - n.now())
		n.mu.Lock()
		n.record.Crashed(n.now(), c.Member)
		n.mu.Unlock()
		require.NoError(t, members[c.Member].Close())
	}
	time.Sleep(s.End() - n.now())
	for _, m := range members {
		require.NoError(t, m.Close())
	}
	return n.record
}

// network joins the sockets of a group. Addresses are only names.
type network struct {
	script  *group.Script
	begin   time.Time
	sockets map[string]*socket

	mu     sync.Mutex
	rules  *group.Network
	record *group.Record
}

func address(member int) string { return "host-" + strconv.Itoa(member) + ":7946" }

func (n *network) now() time.Duration { return time.Since(n.begin) }

func (n *network) watch(member int, m *gossip.Node) {
	for e := range m.Events(context.Background()) {
		n.mu.Lock()
		if of := n.sockets[e.Addr].member; e.Change == gossip.Failed {
			n.record.Dead(n.now(), member, of)
		} else {
			n.record.Alive(member, of)
		}
		n.mu.Unlock()
	}
}

// travel counts a datagram, and returns how long it takes.
func (n *network) travel(from, to *socket, bytes int) (after time.Duration, arrives bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.record.Sent(n.now(), bytes, false)
	at, arrives := n.rules.Datagram(n.now(), from.member, to.member)
	return at - n.now(), arrives
}

type datagram struct {
	bytes  []byte
	source string
}

// socket implements gossip.Socket.
type socket struct {
	*network
	member int
	inbox  chan datagram
	closed chan struct{}
}

func (s *socket) Addr() string { return address(s.member) }

func (*socket) Resolve(_ context.Context, seed string) ([]string, error) { return []string{seed}, nil }

func (s *socket) Send(addr string, b []byte) error {
	to := s.sockets[addr]
	if after, arrives := s.travel(s, to, len(b)); arrives {
		time.AfterFunc(after, func() {
			select {
			case to.inbox <- datagram{b, s.Addr()}:
			case <-to.closed:
			}
		})
	}
	return nil
}

func (s *socket) Receive(b []byte) (int, string, error) {
	select {
	case d := <-s.inbox:
		return copy(b, d.bytes), d.source, nil
	case <-s.closed:
		return 0, "", net.ErrClosed
	}
}

// Refuses takes a round trip, either half of which may be lost.
func (s *socket) Refuses(ctx context.Context, addr string) bool {
	to := s.sockets[addr]
	var refusal <-chan time.Time
	if there, arrives := s.travel(s, to, 1); arrives && s.script.Killed && to.isClosed() {
		if back, arrives := s.travel(to, s, 1); arrives {
			refusal = time.After(there + back)
		}
	}
	select {
	case <-refusal:
		return true
	case <-ctx.Done():
		return false
	}
}

func (s *socket) isClosed() bool {
	select {
	case <-s.closed:
		return true
	default:
		return false
	}
}

func (s *socket) Close() error {
	close(s.closed)
	return nil
}

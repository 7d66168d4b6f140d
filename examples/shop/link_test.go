//go:build extended

package main

import (
	"io"
	"net"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

// link passes connections on, unless it is cut.
type link struct {
	t *testing.T

	mu    sync.Mutex
	down  bool
	conns []net.Conn
}

// to returns an address that leads to another one through the link.
func (l *link) to(address string) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(l.t, err)
	l.t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for in, err := listener.Accept(); err == nil; in, err = listener.Accept() {
			l.pass(in, address)
		}
	}()
	return listener.Addr().String()
}

func (l *link) pass(in net.Conn, address string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	var out net.Conn
	if !l.down {
		out, _ = net.Dial("tcp", address) // the node may not listen yet
	}
	if out == nil {
		_ = in.Close()
		return
	}
	l.conns = append(l.conns, in, out)
	for from, to := range map[net.Conn]net.Conn{in: out, out: in} {
		go func() {
			_, _ = io.Copy(to, from) // until one of them ends
			_ = to.Close()
		}()
	}
}

func (l *link) cut() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.down = true
	for _, c := range l.conns {
		_ = c.Close()
	}
}

func (l *link) heal() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.down = false
}

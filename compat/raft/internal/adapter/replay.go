package adapter

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net"
	"sync"

	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/replicated"
)

// replay runs a reader on the data of the newest server, which gets what only the others have.
// The node is recovered and started on a view of its directory, whose changes stay in memory.
func replay(r *reader, newest source, others []replicated.Config) (err error) {
	view, err := datadir.Look(newest.Node.Dir, newest.Node.Folder)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, view.Close()) }()

	id := newest.left.Node
	c := replicated.Config{
		ID:            id,
		Peers:         replicated.Peers{id: "localhost:1"},
		Folder:        view,
		Cluster:       newest.left.Cluster,
		Application:   newest.Node.Application,
		Limits:        newest.Node.Limits,
		Shared:        newest.Node.Shared,
		Log:           newest.Node.Log,
		Network:       noNetwork{},
		SegmentBytes:  1 << 20, // a new segment is in memory
		SnapshotBytes: math.MaxInt32,
		Logger:        slog.New(slog.DiscardHandler),
	}
	c.Application = cmp.Or(c.Application, application)
	if err := replicated.Recover(c, others...); err != nil {
		return err
	}
	ctx := context.Background()
	n, err := replicated.Start(ctx, r, c)
	if err != nil {
		return err
	}
	if err := errors.Join(n.Read(ctx, func() {}), n.Close(ctx)); err != nil {
		return fmt.Errorf("replay the log: %w", err)
	}
	return nil
}

// noNetwork keeps the node away from the servers that it has known.
type noNetwork struct{}

func (noNetwork) Dial(context.Context, string) (net.Conn, error) { return nil, net.ErrClosed }

func (noNetwork) Listen(string) (net.Listener, error) {
	closed := make(chan struct{})
	return &idleListener{closed: closed, close: sync.OnceFunc(func() { close(closed) })}, nil
}

type idleListener struct {
	closed <-chan struct{}
	close  func()
}

func (l *idleListener) Accept() (net.Conn, error) {
	<-l.closed
	return nil, net.ErrClosed
}

func (l *idleListener) Close() error {
	l.close()
	return nil
}

func (*idleListener) Addr() net.Addr { return &net.TCPAddr{IP: net.IPv6loopback, Port: 1} }

package replicated

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Tools connect to a running node to fetch its status or a backup. The node
// responds with parts and an end marker that carries any error, so a tool can
// distinguish a complete response from a lost connection.

func statusKind(group uint64) string { return fmt.Sprintf("status of group %d", group) }
func backupKind(group uint64) string { return fmt.Sprintf("backup of group %d", group) }

const (
	tagPart byte = 'p'
	tagEnd  byte = 'e'
)

// part carries bytes. end is the last message, and holds an error text or "".
type (
	part []byte
	end  string
)

func (p part) String() string { return fmt.Sprintf("%d bytes", len(p)) }
func (e end) String() string  { return fmt.Sprintf("end %q", string(e)) }

// AppendTo appends the encoding to b.
func (p part) AppendTo(b []byte) []byte { return append(append(b, tagPart), p...) }

// AppendTo appends the encoding to b.
func (e end) AppendTo(b []byte) []byte { return append(append(b, tagEnd), e...) }

// patienceWithTools is the write timeout for one part. A backup holds memory
// until it is written.
const patienceWithTools = time.Minute

// partWriter sends what is written.
type partWriter struct{ *frames }

func (w partWriter) Write(b []byte) (int, error) {
	err := w.conn.SetWriteDeadline(w.rt.Now().Add(patienceWithTools))
	if err == nil {
		_, err = w.write(context.Background(), part(b))
	}
	if err != nil {
		return 0, err
	}
	return len(b), nil
}

// errLost is distinct from io.EOF, which would mean a complete response.
var errLost = errors.New("the node closed the connection early: check that it is running and serves this group")

// partReader reads what partWriter has sent. Its error is io.EOF only if the
// node has sent the end without an error.
type partReader struct {
	*frames
	rest []byte
	err  error
}

func (r *partReader) Read(b []byte) (int, error) {
	for len(r.rest) == 0 && r.err == nil {
		r.rest, r.err = r.next()
	}
	n := copy(b, r.rest)
	r.rest = r.rest[n:]
	if n > 0 || len(b) == 0 {
		return n, nil
	}
	return 0, r.err
}

func (r *partReader) next() ([]byte, error) {
	b, err := r.read()
	switch {
	case errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF):
		return nil, errLost
	case err != nil:
		return nil, fmt.Errorf("%w: %w", errLost, err)
	case len(b) > 0 && b[0] == tagPart:
		return b[1:], nil
	case len(b) == 1 && b[0] == tagEnd:
		return nil, io.EOF
	case len(b) > 0 && b[0] == tagEnd:
		return nil, fmt.Errorf("the node reports: %s", b[1:])
	}
	return nil, fmt.Errorf("a message begins with %q, expected %q or %q", b[:min(len(b), 1)], tagPart, tagEnd)
}

// serveTools serves the connections of tools.
func (n *Node) serveTools() {
	n.host.Serve(verifyKind(n.number), n.serveVerify)
	n.host.Serve(stateKind(n.number), n.serveState)
	n.host.Serve(statusKind(n.number), func(conn net.Conn) {
		n.serveTool(conn, func(_ context.Context, w io.Writer) error {
			s, err := n.Status()
			if err != nil {
				return err
			}
			return json.NewEncoder(w).Encode(s)
		})
	})
	n.host.Serve(backupKind(n.number), func(conn net.Conn) {
		n.serveTool(conn, func(ctx context.Context, w io.Writer) error {
			if err := n.requireAdmin(conn); err != nil {
				return err
			}
			// The timeout covers the linearizable read, not writing the backup.
			ctx, cancel := n.rt.WithTimeout(ctx, 10*n.config.ElectionTimeout)
			defer cancel()
			return n.Backup(ctx, w)
		})
	})
}

// serveTool sends what do writes, until the tool disconnects or the node stops.
func (n *Node) serveTool(conn net.Conn, do func(context.Context, io.Writer) error) {
	defer conn.Close()
	if !n.join() {
		return
	}
	defer n.background.Done(n.rt)
	ctx, cancel := context.WithCancel(context.Background())
	var watching sched.WaitGroup
	defer watching.Wait(n.rt)
	defer cancel()
	watching.Go(n.rt, func() {
		defer cancel()
		_, _ = io.Copy(io.Discard, conn) // a tool sends nothing, and closes the connection
	})
	watching.Go(n.rt, func() {
		defer conn.Close()
		select {
		case <-sched.Case(n.rt, n.Done()):
		case <-sched.Wait(n.rt, ctx.Done()):
		}
	})
	w := partWriter{newFrames(conn)}
	last := end("")
	if err := do(ctx, w); err != nil {
		last = end(err.Error())
	}
	_, _ = w.write(context.Background(), last) // the tool sees that it is missing
}

// FetchStatus returns the [Status] of the node at address.
func FetchStatus(ctx context.Context, address string, c ClientConfig) (s Status, err error) {
	err = fetch(ctx, address, c, statusKind, func(r io.Reader) error {
		text, err := io.ReadAll(r)
		if err != nil {
			return err
		}
		return json.Unmarshal(text, &s)
	})
	if err != nil {
		return s, fmt.Errorf("replicated: status of the node at %s: %w", address, err)
	}
	return s, nil
}

// statusOf requests the status of another member, for up to an election timeout.
func (n *Node) statusOf(id machine.NodeID) (Status, error) {
	ctx, cancel := n.rt.WithTimeout(n.open, n.config.ElectionTimeout)
	defer cancel()
	address := n.host.AddressOf(id) // Config.Peers overrides the member's address
	s, err := FetchStatus(ctx, address, n.config.Client(n.number))
	if err == nil && (s.ID != id || s.Origin != n.identity().Origin) {
		err = fmt.Errorf("replicated: the node at %s is not node %d of this cluster", address, id)
	}
	return s, err
}

// FetchBackup streams a backup from the node at address to w, and verifies its
// checksums. See [Node.Backup]. After an error, w may hold a partial backup,
// which Restore rejects.
func FetchBackup(ctx context.Context, address string, c ClientConfig, w io.Writer) (info BackupInfo, err error) {
	err = fetch(ctx, address, c, backupKind, func(r io.Reader) error {
		info, err = CheckBackup(io.TeeReader(r, w))
		return err
	})
	if err != nil {
		return info, fmt.Errorf("replicated: backup from the node at %s: %w", address, err)
	}
	return info, nil
}

// fetch connects to a node and passes its response to read.
func fetch(ctx context.Context, address string, c ClientConfig, kind func(uint64) string, read func(io.Reader) error) error {
	return fetchWithin(ctx, 0, address, c, kind, read)
}

// fetchWithin is fetch with a read timeout, or 0 for none.
func fetchWithin(ctx context.Context, silence time.Duration, address string, c ClientConfig, kind func(uint64) string, read func(io.Reader) error) error {
	c.complete()
	conn, err := transport.Dial(ctx, c.Network, address, c.Cluster, kind(c.Group), c.TLS)
	if err != nil {
		return err
	}
	defer conn.Close()
	stop := sched.Of(conn).OnDone(ctx, func() { conn.Close() })
	defer stop()
	f := newFrames(conn)
	f.silence = silence
	if err := read(&partReader{frames: f}); err != nil {
		return errors.Join(ctx.Err(), err)
	}
	return nil
}

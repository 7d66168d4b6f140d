package replicated

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/stream"
)

// Tools and other nodes connect to a running node to fetch its status or a backup. The
// kind of the connection is the request, and package stream carries the response.

func statusKind(group uint64) string { return fmt.Sprintf("status of group %d", group) }
func backupKind(group uint64) string { return fmt.Sprintf("backup of group %d", group) }

// serveTools accepts those connections.
func (n *Node) serveTools() {
	n.host.Serve(verifyKind(n.number), n.serveVerify)
	n.host.Serve(compactKind(n.number), n.serveCompact)
	n.host.Serve(stateKind(n.number), n.serveState)
	n.host.Serve(statusKind(n.number), n.serveStatus)
	n.host.Serve(backupKind(n.number), n.serveBackup)
}

// serveTool sends what respond writes, until the tool disconnects or the node stops.
func (n *Node) serveTool(conn net.Conn, respond func(context.Context, io.Writer) error) {
	stream.Serve(n.rt, n.life, conn, respond)
}

func (n *Node) serveStatus(conn net.Conn) {
	n.serveTool(conn, func(_ context.Context, w io.Writer) error {
		s, err := n.Status()
		if err != nil {
			return err
		}
		return json.NewEncoder(w).Encode(s)
	})
}

func (n *Node) serveBackup(conn net.Conn) {
	n.serveTool(conn, func(ctx context.Context, w io.Writer) error {
		if err := n.requireAdmin(conn); err != nil {
			return err
		}
		if why := n.waiting(); why != nil {
			return why
		}
		// The timeout covers the linearizable read, not writing the backup.
		ctx, cancel := n.rt.WithTimeout(ctx, requestTimeouts*n.config.ElectionTimeout)
		defer cancel()
		// The handshake has asked a state that may have been behind.
		if _, ok := n.app.(gatekeeper); ok {
			if err := cmp.Or(n.catchUp(ctx), n.refusesClients()); err != nil {
				return err
			}
		}
		return n.Backup(ctx, w)
	})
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
	ctx, cancel := n.rt.WithTimeout(n.life.Open(), n.config.ElectionTimeout)
	defer cancel()
	address := n.host.AddressOf(id) // Config.Peers overrides the member's address
	s, err := FetchStatus(ctx, address, n.config.Client(n.number))
	if err != nil {
		return s, err
	}
	if s.ID != id || s.Origin != n.identity().Origin {
		return s, fmt.Errorf("replicated: the node at %s is not node %d of this cluster", address, id)
	}
	return s, nil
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
func fetch(
	ctx context.Context, address string, c ClientConfig, kind func(uint64) string, read func(io.Reader) error,
) error {
	return fetchWithin(ctx, 0, address, c, kind, read)
}

// fetchWithin is fetch with a read timeout, or 0 for none.
func fetchWithin(
	ctx context.Context, timeout time.Duration,
	address string, c ClientConfig, kind func(uint64) string, read func(io.Reader) error,
) error {
	c.complete()
	conn, err := c.dial(ctx, address, kind)
	if err != nil {
		return err
	}
	return stream.Receive(ctx, conn, timeout, read)
}

package peertls

import (
	"context"
	"net"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/metafile"
)

// rejecting is a network whose peers hang up at once.
type rejecting struct{ transport.Network }

func (rejecting) Dial(context.Context, string) (net.Conn, error) {
	near, far := net.Pipe()
	return near, far.Close()
}

func own(scheme string) []string    { return []string{scheme + "://own:1"} }
func peer(scheme string) [][]string { return [][]string{{scheme + "://peer:1"}} }

// start returns the network of a member that listens with a scheme, and whose flags
// list itself and its peer with two others.
func start(t *testing.T, dir disk.Folder, listens, ownFlag, peerFlag string) *Network {
	n := New(rejecting{}, listens == "https", func(raw net.Conn) net.Conn { return Conn{raw, &transport.TLS{}} })
	require.NoError(t, n.Load(dir, own(ownFlag), peer(peerFlag)))
	return n
}

// attempts returns the schemes of three rejected attempts to reach the peer.
func attempts(t *testing.T, n *Network) (schemes []string) {
	for range 3 {
		conn, err := n.Dial(t.Context(), "peer:1")
		require.NoError(t, err)
		_, err = conn.Read(make([]byte, 1))
		require.Error(t, err)
		if conn.(Conn).TLS == nil {
			schemes = append(schemes, "http")
		} else {
			schemes = append(schemes, "https")
		}
	}
	return schemes
}

var (
	onlyTLS        = []string{"https", "https", "https"}
	tlsFirst       = []string{"https", "http", "https"}
	plaintextFirst = []string{"http", "https", "http"}
)

func TestSchemesFromFlags(t *testing.T) {
	for _, c := range []struct {
		listens, own, peer string
		want               []string
	}{
		{"http", "http", "http", plaintextFirst},
		{"http", "http", "https", tlsFirst}, // releases ran with such a list
		{"https", "https", "http", plaintextFirst},
		{"https", "https", "https", onlyTLS},
		// The flags predate a move of the whole cluster.
		{"https", "http", "http", onlyTLS},
		{"http", "https", "https", plaintextFirst},
	} {
		n := start(t, disktest.New(1).Folder(), c.listens, c.own, c.peer)
		require.Equal(t, c.want, attempts(t, n), "%v", c)
	}
}

func TestStoredSchemesOverrideFlags(t *testing.T) {
	dir := disktest.New(1).Folder()
	n := start(t, dir, "http", "http", "http")
	require.True(t, n.Follow(own("http"), peer("https")))
	require.True(t, n.Follow(own("http"), peer("tenet")), "a missing record changes nothing")
	require.False(t, n.Follow(own("https"), peer("https")))
	require.NoError(t, n.Store(dir))
	require.Equal(t, tlsFirst, attempts(t, start(t, dir, "http", "http", "http")))
	require.Equal(t, onlyTLS, attempts(t, start(t, dir, "https", "http", "http")))
}

func TestAListThatWasNeverUpdatedDoesNotWeakenTLS(t *testing.T) {
	dir := disktest.New(1).Folder()
	n := start(t, dir, "https", "https", "https")
	require.False(t, n.Follow(own("http"), peer("http")))
	require.Equal(t, onlyTLS, attempts(t, n))
	require.NoError(t, n.Store(dir))
	require.Equal(t, onlyTLS, attempts(t, start(t, dir, "https", "http", "http")))
}

func TestCorruptSchemesAreAnError(t *testing.T) {
	dir := disktest.New(1).Folder()
	require.NoError(t, metafile.WritePlain(dir, file, []byte("{")))
	err := New(rejecting{}, true, nil).Load(dir, own("https"), peer("http"))
	require.ErrorContains(t, err, "tenet node unblock --dir DIR corrupt")
}

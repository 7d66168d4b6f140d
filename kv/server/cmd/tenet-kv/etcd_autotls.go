package main

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"strconv"

	etcdtransport "go.etcd.io/etcd/client/pkg/v3/transport"
	"go.uber.org/zap"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/fileerr"
)

// selfSigned returns the files of a certificate for the hosts of urls. It creates
// them unless they exist, at the same place in the data directory as etcd.
func (e *etcdFlags) selfSigned(port string, urls []string) (cert, key string, err error) {
	years, err := strconv.ParseUint(cmp.Or(e.certYears, "1"), 10, 8)
	if err != nil || years == 0 {
		return "", "", fmt.Errorf("--self-signed-cert-validity is %q, expected 1 to 255 years", e.certYears)
	}
	var hosts []string
	for _, text := range urls {
		if u, err := url.Parse(text); err == nil && u.Port() != "" {
			hosts = append(hosts, u.Host)
		}
	}
	dir := filepath.Join(e.dir(), "fixtures", port)
	if err := e.setUnusableAside(dir); err != nil {
		return "", "", fmt.Errorf("read the self-signed %s certificate: %w", port, fileerr.Explain(err))
	}
	files, err := etcdtransport.SelfCert(zap.NewNop(), dir, hosts, uint(years))
	if err != nil {
		return "", "", fmt.Errorf("create a self-signed %s certificate: %w", port, fileerr.Explain(err))
	}
	return files.CertFile, files.KeyFile, nil
}

// setUnusableAside renames a certificate and its key if they were read, and are no
// pair. A crash may have truncated them, since they are written without a sync.
func (e *etcdFlags) setUnusableAside(dir string) error {
	certFile, keyFile := filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem")
	cert, certErr := os.ReadFile(certFile)
	key, keyErr := os.ReadFile(keyFile)
	for _, err := range []error{certErr, keyErr} {
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	if certErr != nil || keyErr != nil {
		return nil // both are created if one is missing
	}
	_, err := tls.X509KeyPair(cert, key)
	if err == nil {
		return nil
	}
	e.config.Node.Logger.Warn("the self-signed certificate is unusable, so a new one replaces it", "dir", dir, "error", err)
	return errors.Join(os.Rename(certFile, certFile+".damaged"), os.Rename(keyFile, keyFile+".damaged"))
}

// encryptPeerPort implements --peer-auto-tls for the listener.
func (e *etcdFlags) encryptPeerPort() error {
	cert, key, err := e.selfSigned("peer", e.listenPeer)
	if err != nil {
		return err
	}
	own, err := tls.LoadX509KeyPair(cert, key)
	if err != nil {
		return fmt.Errorf("--peer-auto-tls: %w", err)
	}
	node := &e.config.Node
	node.Logger.Warn("--peer-auto-tls authenticates nobody: anyone who reaches the peer port has full access")
	node.Network = encrypted{cmp.Or(node.Network, transport.TCP), &tls.Config{
		MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{own}, SessionTicketsDisabled: true,
	}}
	return nil
}

// encryptDialed implements --peer-auto-tls for a dialed connection.
func encryptDialed(raw net.Conn) net.Conn {
	return encryptedConn{tls.Client(raw, &tls.Config{MinVersion: tls.VersionTLS13, InsecureSkipVerify: true})}
}

// encrypted is a network that listens with TLS, and authenticates neither end. The
// node is not told of it, and so treats its peer port as unprotected.
type encrypted struct {
	transport.Network
	config *tls.Config
}

func (n encrypted) Listen(address string) (net.Listener, error) {
	l, err := n.Network.Listen(address)
	if err != nil {
		return nil, err
	}
	return encryptedListener{l, n.config}, nil
}

type encryptedListener struct {
	net.Listener
	config *tls.Config
}

func (l encryptedListener) Accept() (net.Conn, error) {
	raw, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return encryptedConn{tls.Server(raw, l.config)}, nil
}

type encryptedConn struct{ *tls.Conn }

// Close sends no alert, which could block on a dead peer.
func (c encryptedConn) Close() error { return c.NetConn().Close() }

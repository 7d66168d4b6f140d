package main

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"strings"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/kv/server/internal/peertls"
)

// completePeerTLS configures TLS for the peer port, and for dialing https peers. A
// member that listens with http needs the latter while the others move to https.
func (e *etcdFlags) completePeerTLS() error {
	node := &e.config.Node
	files := &e.peerTLS
	files.NoRoles = true // the certificates of etcd have none
	secure := isSecure(e.listenPeer[0])
	if e.peerAuth {
		if err := requireTLS("--peer-client-cert-auth", e.listenPeer); err != nil {
			return err
		}
	}
	hasFiles := files.Cert != "" && files.Key != "" && files.CA != ""
	automatic := e.peerAutoTLS && !e.peerAuth && files.Cert+files.Key+files.CA+files.ClientCert+files.ClientKey == ""

	var addTLS func(net.Conn) net.Conn
	switch {
	case hasFiles && secure:
		node.TLS = files
		// The transport applies node.TLS, to which the server adds its checks.
		addTLS = func(raw net.Conn) net.Conn { return raw }
	case hasFiles:
		addTLS = func(raw net.Conn) net.Conn { return peertls.Conn{Conn: raw, TLS: files} }
	case automatic && secure:
		if err := e.encryptPeerPort(); err != nil {
			return err
		}
		addTLS = encryptDialed
	case automatic:
		addTLS = encryptDialed
	case secure:
		return errors.New("https peer URLs need --peer-cert-file, --peer-key-file and --peer-trusted-ca-file, or only --peer-auto-tls")
	default:
		e.ignoreSet("--listen-peer-urls is http, and dialing https peers needs --peer-cert-file, --peer-key-file and --peer-trusted-ca-file, or only --peer-auto-tls",
			"peer-auto-tls", "peer-cert-file", "peer-key-file", "peer-trusted-ca-file", "peer-client-cert-auth", "peer-client-cert-file", "peer-client-key-file")
	}
	if !secure && addTLS != nil {
		e.ignoreSet("--listen-peer-urls is http, so the peer port accepts anyone: TLS is used only to dial https peers",
			"peer-auto-tls", "peer-trusted-ca-file", "peer-client-cert-auth")
	}
	e.network = peertls.New(cmp.Or(node.Network, transport.TCP), secure, addTLS)
	node.Network = e.network
	return nil
}

// requireTLS fails if a flag that demands certificates cannot hold at a URL which other machines reach.
func requireTLS(flag string, urls []string) error {
	for _, url := range urls {
		address, isPlain := strings.CutPrefix(url, "http://")
		if isPlain && !creation.IsLocal(nil, address) {
			return fmt.Errorf("%s cannot protect %s, which is open to everybody: use https, or leave that flag out", flag, url)
		}
	}
	return nil
}

// loadSchemes sets which peers are dialed with TLS, until the member has caught up.
func (e *etcdFlags) loadSchemes() error {
	members, err := e.members()
	if err != nil {
		return err
	}
	var peers [][]string
	for name, urls := range members {
		if name != e.name {
			peers = append(peers, urls)
		}
	}
	dir, err := disk.OS(e.dir())
	if err == nil {
		err = e.network.Load(dir, members[e.name], peers)
	}
	if err != nil {
		return fmt.Errorf("--data-dir %s: %w", e.dir(), err)
	}
	return nil
}

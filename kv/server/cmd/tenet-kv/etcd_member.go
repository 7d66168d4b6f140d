package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/creation"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/internal/fileerr"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/kv/server/internal/etcdsnapshot"
	"github.com/tenet-go/tenet/kv/server/internal/member"
	"github.com/tenet-go/tenet/replicated"
)

// completePeers configures the peer port.
func (e *etcdFlags) completePeers() error {
	c := &e.config
	c.Node.ElectionTimeout = time.Duration(e.electionMillis) * time.Millisecond
	if len(e.listenPeer) == 0 {
		return errors.New("--listen-peer-urls is empty, expected a URL")
	}
	var addresses []string
	for _, url := range e.listenPeer {
		address, err := member.Address([]string{url})
		if err != nil {
			return fmt.Errorf("--listen-peer-urls: %w", err)
		} else if isSecure(url) != isSecure(e.listenPeer[0]) {
			return errors.New("--listen-peer-urls has both http and https, expected one of them")
		}
		addresses = append(addresses, address)
	}
	if c.Node.Listen = addresses[0]; len(addresses) > 1 {
		c.Node.Network = severalAddresses{transport.TCP, addresses}
	}
	// A URL with http, or --peer-auto-tls, is the operator's consent. With certificates, it has no effect.
	c.Node.Insecure = true
	return e.completePeerTLS()
}

// completeMember finds the node ID and the peers: in the data directory, from
// the running cluster, or from --initial-cluster.
func (e *etcdFlags) completeMember(ctx context.Context) error {
	c := &e.config
	c.Name, c.Node.Dir, c.Node.PeersAreHints = e.name, e.dir(), true
	if e.state != "new" && e.state != "existing" {
		return fmt.Errorf("--initial-cluster-state is %q, expected new or existing", e.state)
	}
	identity, found, err := e.prepareDataDir(ctx)
	switch {
	case err != nil:
		return err
	case found:
		err = cmp.Or(e.restart(identity), e.loadSchemes())
	default:
		err = e.firstStart(ctx)
	}
	c.Node.SetCreation(private.Key{}, creation.Rule{Mode: creation.LikeEtcd, Rejoin: e.rejoinAdvice()})
	if err == nil && !isSecure(e.listenPeer[0]) && slices.ContainsFunc(c.PeerURLs, isSecure) {
		return errors.New("this member's peer URL is https, but --listen-peer-urls is http: peers would connect without TLS")
	}
	return err
}

// prepareDataDir runs a disaster recovery, if there is one, and returns
// the identity that the data directory then has.
func (e *etcdFlags) prepareDataDir(ctx context.Context) (_ host.Identity, found bool, _ error) {
	identity, found, err := e.readIdentity()
	if err != nil {
		return identity, false, err
	}
	if found && !identity.Unfinished {
		err = etcdsnapshot.CheckAdopted(e.dir())
	} else {
		err = e.adoptRestored(ctx)
	}
	if err != nil {
		return identity, false, err
	}
	if err := e.forceNewCluster(); err != nil {
		return identity, false, fmt.Errorf("--force-new-cluster: %w", err)
	}
	return e.readIdentity()
}

func (e *etcdFlags) readIdentity() (identity host.Identity, found bool, _ error) {
	folder, err := disk.OS(e.dir())
	if err != nil {
		return identity, false, fmt.Errorf("--data-dir: %w", fileerr.Explain(err))
	}
	if identity, err = host.ReadIdentity(folder); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return identity, false, fmt.Errorf("--data-dir %s: %w", e.dir(), err)
	}
	return identity, err == nil, nil
}

// firstStart configures a member that has no data.
func (e *etcdFlags) firstStart(ctx context.Context) error {
	if err := e.discover(ctx); err != nil {
		return err
	}
	members, err := e.members()
	if err != nil {
		return err
	}
	if e.config.PeerURLs, err = e.own(members); err != nil {
		return err
	}
	if err := e.loadSchemes(); err != nil {
		return err
	}
	if e.state == "existing" {
		return e.join(ctx, members)
	}
	return e.create(ctx, members)
}

func (e *etcdFlags) holdsEtcdData() error {
	flags := fmt.Sprintf("--name %s --data-dir NEW_DIR", e.name)
	for _, name := range []string{"initial-cluster", "initial-cluster-token"} {
		if f := e.set.Lookup(name); f.Changed {
			flags += fmt.Sprintf(" --%s %s", name, f.Value)
		}
	}
	if len(e.peerURLs) > 0 {
		flags += " --initial-advertise-peer-urls " + strings.Join(e.peerURLs, ",")
	}
	return fmt.Errorf("--data-dir %s holds etcd's data, which must be imported. Run \"etcdctl snapshot save etcd.db\" once, then on each member\n"+
		"  tenet-kv snapshot restore etcd.db %s --keep-revision\nand start with --data-dir NEW_DIR. See docs/etcd/migration.md", e.dir(), flags)
}

// restart configures a member that has data. As in etcd, the --initial-* flags
// may be outdated or missing.
func (e *etcdFlags) restart(identity host.Identity) error {
	members, err := e.members()
	if err != nil {
		return err
	}
	c := &e.config
	c.Node.ID, c.Node.Cluster, c.Node.Peers = identity.Node, identity.Cluster, replicated.Peers{}
	for name, urls := range members {
		address, _ := member.Address(urls) // members has checked them
		if id := e.id(name, address); slices.Contains(identity.Nodes, id) {
			c.Node.Peers[id] = address
		}
	}
	derived := !strings.HasPrefix(identity.Origin, etcdsnapshot.AdoptedOrigin) // the IDs, from these flags
	if e.initialCluster != "" && len(members) > len(identity.Nodes) && e.awaitsFirstStart(identity) {
		return fmt.Errorf("--initial-cluster has %d members, but the data directory was restored for %d, so this member would form a separate cluster: "+
			"restore it again with the same --initial-cluster, or correct that flag", len(members), len(identity.Nodes))
	}
	if e.initialCluster != "" && !identity.Joined() && (derived && len(c.Node.Peers) != len(members) || len(members) != len(identity.Nodes)) {
		e.ignore("--initial-cluster", fmt.Sprintf("the data directory was created or restored with other members (%d in all) or another token; "+
			"unless the members were changed since, this member belongs to a separate cluster", len(identity.Nodes)))
	}
	if c.PeerURLs = e.peerURLs; len(c.PeerURLs) == 0 && e.initialCluster != "" {
		c.PeerURLs = members[e.name]
	}
	if len(c.PeerURLs) == 0 {
		c.PeerURLs = e.listenPeer
		if host, _, _ := net.SplitHostPort(c.Node.Listen); host == "" || net.ParseIP(host).IsUnspecified() {
			if len(identity.Nodes) > 1 || identity.Joined() {
				return fmt.Errorf("peers cannot dial %s: set --initial-advertise-peer-urls to this member's URL", c.Node.Listen)
			}
			c.PeerURLs = []string{defaultPeerURL} // as at the first start
		}
	}
	address, err := member.Address(c.PeerURLs)
	if c.Node.Peers[c.Node.ID] = address; err != nil {
		return fmt.Errorf("--initial-advertise-peer-urls: %w", err)
	}
	return nil
}

// awaitsFirstStart reports whether a member was restored, and has never run since. Later, its
// --initial-cluster may well list the members that were added meanwhile.
func (e *etcdFlags) awaitsFirstStart(identity host.Identity) bool {
	folder, err := disk.OS(e.dir())
	if err != nil || !identity.Restored || datadir.Recoveries(identity.Origin) > 0 {
		return false
	}
	subs, err := folder.Subs()
	return err == nil && !slices.Contains(subs, "kv") && datadir.MetNoPeer(folder)
}

// survey returns the status of the other member that has committed the most.
// Its ID is 0 if none responds, and the error then has the reasons.
func (e *etcdFlags) survey(ctx context.Context, members map[string][]string, timeout time.Duration) (latest replicated.Status, failed error) {
	for _, name := range slices.Sorted(maps.Keys(members)) {
		if address, _ := member.Address(members[name]); name != e.name {
			ctx, cancel := context.WithTimeout(ctx, timeout)
			s, err := e.fetchStatus(ctx, address)
			cancel()
			if failed = errors.Join(failed, err); err == nil && s.Committed >= latest.Committed {
				latest = s
			}
		}
	}
	return latest, failed
}

// fetchStatus tries twice. A peer that is listed as http may listen with TLS, which
// the network uses once plaintext has been rejected.
func (e *etcdFlags) fetchStatus(ctx context.Context, address string) (replicated.Status, error) {
	c := replicated.ClientConfig{TLS: e.config.Node.TLS, Network: e.config.Node.Network}
	s, first := replicated.FetchStatus(ctx, address, c)
	if first == nil {
		return s, nil
	}
	s, second := replicated.FetchStatus(ctx, address, c)
	if second == nil {
		return s, nil
	}
	return s, errors.Join(first, second)
}

// create configures an initial member of a new cluster. It fails if the others
// already run a cluster without it, because the first start stores the members.
func (e *etcdFlags) create(ctx context.Context, members map[string][]string) error {
	first, err := e.nodeConfig()
	if err != nil {
		return err
	}
	e.config.Node.ID, e.config.Node.Peers = first.ID, first.Peers
	other, _ := e.survey(ctx, members, time.Second) // they need not run yet
	if other.Leader != 0 && !slices.ContainsFunc(other.Members, func(m replicated.MemberStatus) bool { return m.ID == first.ID }) {
		return errors.New("other members of --initial-cluster already run a cluster without this one: use their --initial-cluster and " +
			"--initial-cluster-token or, after \"etcdctl member add\", --initial-cluster-state existing")
	}
	return nil
}

// join asks the running members for the node ID that MemberAdd has assigned to
// this member's peer URL.
func (e *etcdFlags) join(ctx context.Context, members map[string][]string) error {
	node := &e.config.Node
	latest, failed := e.survey(ctx, members, 5*time.Second)
	if latest.ID == 0 {
		return errors.Join(errors.New("--initial-cluster-state is existing, but no other member of --initial-cluster responds"), failed)
	}
	own, _ := member.Address(e.config.PeerURLs)
	node.Join, node.Peers = true, replicated.Peers{}
	for _, m := range latest.Members {
		if node.Peers[m.ID] = m.Address; m.Address == own {
			node.ID = m.ID
		}
	}
	if node.ID == 0 {
		return fmt.Errorf("the cluster has no member at %s: first run \"etcdctl member add %s --peer-urls %s\"", own, e.name, strings.Join(e.config.PeerURLs, ","))
	}
	if slices.Contains(latest.FirstNodes, node.ID) {
		return fmt.Errorf("the data directory is empty, but %s is an initial member: if it has lost its data, run \"etcdctl member remove %x\" and add it again; "+
			"if it has never run, use --initial-cluster-state new", own, uint64(node.ID))
	}
	return nil
}

// rejoinAdvice is etcd's procedure for a member that has lost its data.
func (e *etcdFlags) rejoinAdvice() string {
	return fmt.Sprintf(`run "etcdctl member remove %x" and "etcdctl member add %s --peer-urls %s" at another member, `+
		"and start with an empty --data-dir and the settings that the last command prints. Keep those settings. "+
		`If the member was replaced before, remove the ID that "etcdctl member list" shows for its peer URL instead`,
		uint64(e.config.Node.ID), e.name, strings.Join(e.config.PeerURLs, ","))
}

// withRemedy adds etcd's procedure to the errors of a member that may have lost
// its data. The host's own remedy needs node IDs, which etcd's flags cannot set.
func (e *etcdFlags) withRemedy(err error) error {
	if err == nil || !errors.Is(err, host.ErrTwoClusters) && !strings.Contains(err.Error(), "already used this node ID") {
		return err
	}
	return fmt.Errorf("%w\nIf this member has lost its data, %s", err, e.rejoinAdvice())
}

// severalAddresses is a network whose listener has more than one address.
type severalAddresses struct {
	transport.Network
	addresses []string
}

func (n severalAddresses) Listen(string) (net.Listener, error) {
	m := &mergedListener{accepted: make(chan accepted), closed: make(chan struct{})}
	for _, address := range n.addresses {
		l, err := n.Network.Listen(address)
		if err != nil {
			return nil, errors.Join(err, m.Close())
		}
		m.all = append(m.all, l)
		go m.forward(l)
	}
	return m, nil
}

type accepted struct {
	conn net.Conn
	err  error
}

type mergedListener struct {
	all      []net.Listener
	accepted chan accepted
	closed   chan struct{}
	once     sync.Once
}

func (m *mergedListener) forward(l net.Listener) {
	for {
		conn, err := l.Accept()
		select {
		case m.accepted <- accepted{conn, err}:
		case <-m.closed:
			if err == nil {
				conn.Close()
			}
			return
		}
	}
}

func (m *mergedListener) Accept() (net.Conn, error) {
	select {
	case a := <-m.accepted:
		return a.conn, a.err
	case <-m.closed:
		return nil, net.ErrClosed
	}
}

func (m *mergedListener) Addr() net.Addr { return m.all[0].Addr() }

func (m *mergedListener) Close() (err error) {
	m.once.Do(func() { close(m.closed) })
	for _, l := range m.all {
		err = errors.Join(err, l.Close())
	}
	return err
}

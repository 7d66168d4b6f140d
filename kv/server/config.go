package server

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"math"
	"net"
	"time"

	"google.golang.org/grpc"

	"github.com/tenet-go/tenet/internal/warnings"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/server/internal/auth"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// DefaultEndpoint is the default client address, the same as etcd's.
const DefaultEndpoint = "127.0.0.1:2379"

// Config configures one server. Node is required.
type Config struct {
	// Node configures the cluster node. Its peer port gives full access to all
	// keys, so Permissions needs Node.TLS, and TLS.CA needs that or Node.Insecure.
	// Node.Insecure also allows Listen or Listener beyond loopback without TLS.
	Node replicated.Config
	// Name, ClientURLs and PeerURLs are what MemberList reports for this server,
	// on all members. The defaults are "node" with the node ID, the address in
	// Endpoints, and the address in Node.Peers. With Node.Naming, they are the
	// node's name, the address of the first client port, and the advertised address.
	//
	// Until a member has started, MemberList lacks its name, and shows a
	// founder with the defaults. A named node appears with its name and client
	// URLs once it has been a voter, and publishes them at every start. If its
	// client port listens on a wildcard, the default URL has the advertised
	// host instead.
	Name                 string
	ClientURLs, PeerURLs []string
	// Endpoints lists client addresses. Unless ClientURLs is set, it must include
	// this server's. MemberList reports the others only until those servers have
	// published their own. For a single server, the default is Listen, or
	// DefaultEndpoint if Listen is empty. With Node.Naming, it must be empty.
	Endpoints replicated.Peers
	// Listen is the address to listen on for clients. "" means this server's
	// address in Endpoints, or DefaultEndpoint for a named node without Ports.
	Listen string
	// Listener, if not nil, is used instead of Listen. Once Start succeeds, the
	// server owns and closes it.
	Listener net.Listener
	// Ports are further addresses to listen on. A URL with http:// says that its
	// network is trusted.
	Ports []Port
	// HTTP configures the JSON gateway, and which HTTP requests are accepted.
	HTTP HTTP
	// GRPC overrides the server's gRPC options, such as keepalive. It must not
	// include credentials or interceptors.
	GRPC []grpc.ServerOption
	// TLS secures client connections. The zero value means plaintext.
	TLS TLS
	// AdjustTLS, if not nil, may change the TLS configuration of each client
	// connection, such as its versions and cipher suites.
	// If it panics, that is logged, and the connection fails. If it blocks, the
	// connection fails after 6 s, with a warning.
	AdjustTLS func(*tls.Config)
	// PeerNames restricts the certificates that the peer port accepts.
	PeerNames PeerNames
	// ClientHosts, if not empty, lists DNS names and IP addresses, one of which
	// each client certificate must have. It requires TLS.CA.
	ClientHosts []string
	// ClientCRL and PeerCRL are files of revoked certificates, which are read for
	// each connection. While a file is invalid, its port rejects new connections.
	// They require that port's CA. A peer port that is open to clients applies both.
	ClientCRL, PeerCRL string
	// Permissions restricts the keys that each user may access. It requires
	// TLS.CA and should be the same on all servers. nil gives every client full
	// access.
	Permissions *Permissions
	// TokensOnly makes the Auth service ignore the names in client certificates,
	// as etcd does without --client-cert-auth.
	TokensOnly bool
	// TokenTTL is how long a token of the Auth service stays valid without use.
	// 0 means 5 minutes, as in etcd.
	TokenTTL time.Duration
	// JWT, if not empty, makes the Auth service use JSON Web Tokens, to which
	// TokenTTL does not apply. It has the options of etcd's --auth-token, such as
	// "sign-method=RS256,priv-key=FILE,ttl=5m", and must be equal on all servers.
	JWT string
	// BcryptCost is the cost of new password hashes, from 4 to 16. 0 means 10, as
	// in etcd.
	// A server runs bcrypt on a quarter of its cores, and at least one. Up to
	// 1,024 calls wait for their turn.
	BcryptCost int
	// Memory, if not zero, replaces the store's size limits on all servers once
	// this server has started. They apply on disk as in memory. A zero field takes
	// its value from kv.DefaultLimits.
	Memory kv.Limits
	// KeepLargerLimits makes Memory only raise the store's limits, so that a
	// default does not shrink a store that a restore has enlarged.
	KeepLargerLimits bool
	// EtcdSizes makes the store count its size like etcd, so that the data that fit
	// a quota of etcd fit the same Memory.Total. Once a server has set it, it
	// applies to all, permanently. See kv.Rules.
	EtcdSizes bool
	// InMemory keeps the whole store in memory, instead of in a Pebble database in
	// Node.Dir. It is implied if Node.Folder is set, or if Node.Log is neither Raft
	// nor MultiPaxos. The servers of a cluster may differ in it.
	InMemory bool
	// Cache is the size of the database's block cache in bytes. 0 means
	// DefaultCache.
	Cache int64
	// Retention configures automatic compaction.
	Retention Retention
	// ClientMemory limits the memory of responses and watchers, in bytes. Below
	// the default, the limit is strict. Otherwise watchers and one response at a
	// time may exceed it. It must be at least 16 times MaxRequest.
	// 0 means DefaultClientMemory, or that minimum if it is larger.
	ClientMemory int
	// MaxRequest is the maximum request size in bytes. 0 means 1.5 MiB, as in
	// etcd. A value above replicated.MaxCommand is lowered to it, with a warning.
	MaxRequest int
	// MaxOps is the maximum number of conditions or operations in a transaction,
	// up to kv.MaxOps. 0 means 128, as in etcd.
	MaxOps int
	// MaxLearners is the number of learners at which MemberAdd rejects another.
	// 0 means no limit, and a negative value allows none.
	MaxLearners int
	// Progress is the interval between progress notifications to idle watchers
	// that request them. 0 means 10 minutes, as in etcd.
	Progress time.Duration
}

func (c *Config) complete() error {
	c.Node.Logger = warnings.Logger(c.Node.Logger)
	var wrong []error
	if c.named() && len(c.Endpoints) > 0 {
		wrong = append(wrong, errors.New("a named node takes no Endpoints (flag --endpoints), because node IDs change: set Listen (flag --client-listen)"))
	}
	if c.named() && len(c.Ports) == 0 {
		c.Listen = cmp.Or(c.Listen, DefaultEndpoint)
	}
	if len(c.Endpoints) == 0 && len(c.ClientURLs) == 0 && len(c.Node.Peers) == 1 {
		c.Endpoints = replicated.Peers{c.Node.ID: cmp.Or(c.Listen, DefaultEndpoint)}
	}
	if !c.named() && c.Node.ID != 0 && c.Endpoints[c.Node.ID] == "" && (len(c.ClientURLs) == 0 || c.Listen == "" && c.Listener == nil && len(c.Ports) == 0) {
		wrong = append(wrong, fmt.Errorf("the endpoints are %q, expected a client address for this node (%d)", c.Endpoints, c.Node.ID))
	}
	if c.TLS != (TLS{}) && (c.TLS.Cert == "" || c.TLS.Key == "") {
		wrong = append(wrong, errors.New("TLS for clients needs both a certificate and its key"))
	}
	if c.Permissions != nil && c.TLS.CA == "" {
		wrong = append(wrong, errors.New("permissions need a client CA, because users are identified by their certificates"))
	}
	if (c.ClientCRL != "" || len(c.ClientHosts) > 0) && c.TLS.CA == "" {
		wrong = append(wrong, errors.New("a client CRL and allowed client names need a client CA"))
	}
	if c.Node.TLS == nil || c.Node.TLS.CA == "" || c.Node.TLS.Load != nil {
		if trusted := c.Node.Insecure && c.Node.TLS == nil && c.Permissions == nil; c.TLS.CA != "" && !trusted {
			wrong = append(wrong, errors.New("client certificates are required, so the peer port needs TLS files too: it gives access to all keys; "+
				"without a permissions file, Insecure (flag --insecure) says that its network is trusted"))
		} else if c.PeerNames.any() || c.PeerCRL != "" {
			wrong = append(wrong, errors.New("a peer CRL and allowed peer names need TLS files for the peer port"))
		}
	}
	if c.Permissions != nil && c.Node.TLS != nil && c.Node.TLS.AllowPlaintext {
		wrong = append(wrong, errors.New("permissions need a peer port that requires certificates: remove AllowPlaintext (flag --allow-plaintext)"))
	}
	if r := c.Retention; r.Period != 0 && (r.Period < time.Second || r.Revisions != 0) {
		wrong = append(wrong, fmt.Errorf("the retention is %v and %d revisions, expected either at least 1s or a number of revisions", r.Period, r.Revisions))
	}
	if c.MaxRequest < 0 {
		wrong = append(wrong, fmt.Errorf("the maximum request size is %d bytes, expected 0 or more", c.MaxRequest))
	} else if c.MaxRequest > replicated.MaxCommand {
		c.Node.Logger.Warn("the maximum request size exceeds that of a log entry", "configured", c.MaxRequest, "used", replicated.MaxCommand)
		c.MaxRequest = replicated.MaxCommand
	}
	if least := max(16*cmp.Or(c.MaxRequest, 3<<19), 1<<20); c.ClientMemory != 0 && c.ClientMemory < least {
		wrong = append(wrong, fmt.Errorf("the client memory is %d bytes, expected at least %d: 16 times the maximum request size, and 1 MiB", c.ClientMemory, least))
	}
	if c.MaxOps < 0 || c.MaxOps > kv.MaxOps {
		wrong = append(wrong, fmt.Errorf("the maximum number of operations per transaction is %d, expected 0 to %d", c.MaxOps, kv.MaxOps))
	}
	if c.Progress < 0 {
		wrong = append(wrong, fmt.Errorf("the watch progress interval is %v, expected 0 or more", c.Progress))
	}
	if c.TokenTTL < 0 {
		wrong = append(wrong, fmt.Errorf("the token TTL is %v, expected 0 or more", c.TokenTTL))
	}
	if c.BcryptCost != 0 && (c.BcryptCost < auth.MinCost || c.BcryptCost > auth.MaxCost) {
		wrong = append(wrong, fmt.Errorf("the bcrypt cost is %d, expected %d to %d", c.BcryptCost, auth.MinCost, auth.MaxCost))
	}
	if c.Cache < 0 {
		wrong = append(wrong, fmt.Errorf("the cache size is %d bytes, expected 0 or more", c.Cache))
	}
	if len(wrong) > 0 {
		return fmt.Errorf("kv server: configuration: %w", errors.Join(wrong...))
	}
	if c.Memory != (kv.Limits{}) {
		c.Memory = kv.Limits{Total: cmp.Or(c.Memory.Total, kv.DefaultLimits.Total), History: cmp.Or(c.Memory.History, kv.DefaultLimits.History)}
	}
	c.Listen, c.Name = cmp.Or(c.Listen, c.Endpoints[c.Node.ID]), cmp.Or(c.Name, c.Node.Naming.Name, defaultName(c.Node.ID))
	if len(c.ClientURLs) == 0 {
		c.ClientURLs = c.endpointURLs(c.Node.ID)
	}
	c.MaxRequest, c.MaxOps, c.Progress = cmp.Or(c.MaxRequest, 3<<19), cmp.Or(c.MaxOps, 128), cmp.Or(c.Progress, 10*time.Minute)
	c.ClientMemory = cmp.Or(c.ClientMemory, max(DefaultClientMemory, 16*c.MaxRequest))
	c.Node.ElectionTimeout = cmp.Or(c.Node.ElectionTimeout, time.Second)
	c.clamp("Progress", &c.Progress, time.Millisecond, math.MaxInt64)
	// The server derives timers from the election timeout, so it needs the value
	// that package replicated will use.
	c.clamp("ElectionTimeout", &c.Node.ElectionTimeout, 100*time.Microsecond, 2*365*24*time.Hour)
	return nil
}

// clamp moves a positive duration into its range, with a warning.
func (c *Config) clamp(name string, d *time.Duration, low, high time.Duration) {
	if used := min(max(*d, low), high); *d > 0 && used != *d {
		c.Node.Logger.Warn("a duration is out of range: check its unit", "setting", name, "configured", *d, "used", used)
		*d = used
	}
}

func defaultName(id machine.NodeID) string { return fmt.Sprint("node", uint64(id)) }

// endpointURLs returns a server's entry in Endpoints as a list of URLs.
func (c *Config) endpointURLs(id machine.NodeID) []string {
	switch address := c.Endpoints[id]; {
	case address == "":
		return nil
	case c.TLS != (TLS{}):
		return []string{"https://" + address}
	default:
		return []string{"http://" + address}
	}
}

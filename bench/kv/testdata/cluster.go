// Package integration takes the place of the package by which etcd's tests start
// their clusters: see etcd-tests.sh. It starts servers of Tenet, with Pebble stores,
// a simulated network between them, and Unix sockets for clients.
package integration

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/client/pkg/v3/testutil"
	"go.etcd.io/etcd/client/pkg/v3/types"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc"
	"go.uber.org/zap"

	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/server"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

const (
	RequestWaitTimeout = 5 * time.Second
	DefaultTokenJWT    = "jwt"
	ThroughProxy       = false
	electionTimeout    = 100 * time.Millisecond // as in etcd's tests
)

type tb = testutil.TB

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

type ClusterConfig struct {
	Size, ClientMaxCallSendMsgSize, ClientMaxCallRecvMsgSize int
	QuotaBackendBytes                                        int64
	MaxRequestBytes                                          uint
	WatchProgressNotifyInterval                              time.Duration
	DisableStrictReconfigCheck                               bool // see waitConnected
	// These change nothing here.
	UseBridge                  bool
	AuthToken                  string
	MaxLearners, SnapshotCount int
}

type Cluster struct {
	Members []*Member
	config  ClusterConfig
	dir     string
	net     *transporttest.Net
}

type Member struct {
	GRPCURL       string
	ElectionTicks int
	ServerConfig
	// These are nil and empty. Only tests that are omitted use them.
	ServerClient *clientv3.Client
	DataDir      string

	cluster      *Cluster
	host, socket string
	config       server.Config
	server       *server.Server
	bridge       *bridge
	client       *clientv3.Client
}

type ServerConfig struct{ PeerURLs types.URLs }

func (ServerConfig) ReqTimeout() time.Duration { return 5*time.Second + 2*electionTimeout }

// MustNewMember adds a member that has no ID or peers yet.
func (c *Cluster) MustNewMember(tb) *Member {
	n, quota := len(c.Members), uint64(cmp.Or(c.config.QuotaBackendBytes, 2<<30)) // as --quota-backend-bytes does
	m := &Member{ElectionTicks: 10, cluster: c, host: fmt.Sprint("node", n), socket: fmt.Sprint(c.dir, "/", n)}
	m.GRPCURL, m.PeerURLs = "unix://"+m.socket, types.MustNewURLs([]string{"http://" + m.host + ":1"})
	m.config = server.Config{
		Node: replicated.Config{
			Dir: m.socket + ".data", Log: must(replicated.LogNamed(cmp.Or(os.Getenv("LOG"), "raft"))),
			Network: c.net.Host(m.host), ElectionTimeout: electionTimeout, SegmentBytes: 1 << 18,
		},
		ClientURLs: []string{m.GRPCURL}, PeerURLs: m.PeerURLs.StringSlice(), BcryptCost: 4, // as in etcd's tests
		Memory: kv.Limits{Total: quota, History: quota}, MaxRequest: int(c.config.MaxRequestBytes),
		Progress: cmp.Or(c.config.WatchProgressNotifyInterval, v3rpc.GetProgressReportInterval()),
	}
	c.Members = append(c.Members, m)
	return m
}

func (c *Cluster) InitializeMemberWithResponse(_ tb, m *Member, r *clientv3.MemberAddResponse) {
	m.config.Node.ID, m.config.Node.Join, m.config.Node.Peers = machine.NodeID(r.Member.ID), true, replicated.Peers{}
	for _, other := range r.Members {
		m.config.Node.Peers[machine.NodeID(other.ID)] = types.MustNewURLs(other.PeerURLs)[0].Host
	}
}

func (c *Cluster) AddAndLaunchLearnerMember(t tb) {
	m := c.MustNewMember(t)
	c.InitializeMemberWithResponse(t, m, must(c.Client(0).MemberAddAsLearner(context.Background(), m.PeerURLs.StringSlice())))
	must(0, m.Launch())
}

func (c *Cluster) GetLearnerMembers() ([]*pb.Member, error) {
	return slices.DeleteFunc(must(c.Client(0).MemberList(context.Background())).Members, func(m *pb.Member) bool { return !m.IsLearner }), nil
}

func NewCluster(t tb, config *ClusterConfig) *Cluster {
	c, peers := &Cluster{config: *config, dir: must(os.MkdirTemp("", "")), net: transporttest.NewLocal(1)}, replicated.Peers{}
	for i := range config.Size {
		m, id := c.MustNewMember(t), machine.NodeID(i+1)
		m.config.Node.ID, m.config.Node.Peers, peers[id] = id, peers, m.PeerURLs[0].Host
	}
	for _, m := range c.Members {
		must(0, m.Restart(t))
	}
	for _, m := range c.Members {
		m.WaitOK(t)
		m.client = must(NewClient(t, clientv3.Config{
			Endpoints: []string{m.GRPCURL}, DialTimeout: RequestWaitTimeout,
			MaxCallSendMsgSize: config.ClientMaxCallSendMsgSize, MaxCallRecvMsgSize: config.ClientMaxCallRecvMsgSize,
		}))
	}
	if config.DisableStrictReconfigCheck {
		for _, m := range c.Members {
			m.waitConnected(t)
		}
	}
	return c
}

// waitConnected waits until the member has no connection that is down. Like etcd, Tenet
// refuses a removal while the other members are still connecting. etcd's tests turn that
// check off, and Tenet's is always on.
func (m *Member) waitConnected(t tb) {
	deadline := time.Now().Add(RequestWaitTimeout)
	for {
		peers := must(m.server.Node().Status()).Peers
		if !slices.ContainsFunc(peers, func(p replicated.PeerStatus) bool { return !p.Connected }) {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("member %d has not connected to its peers: %+v", m.ID(), peers)
		}
		time.Sleep(time.Millisecond)
	}
}

func (c *Cluster) Terminate(t tb) {
	for _, m := range c.Members {
		if m.client != nil {
			m.client.Close()
		}
		m.Stop(t)
	}
	os.RemoveAll(c.dir)
}

func (c *Cluster) ClusterClient(tb) (*clientv3.Client, error) { return c.Client(0), nil }
func (c *Cluster) Client(i int) *clientv3.Client              { return c.Members[i].client }
func (c *Cluster) RandClient() *clientv3.Client               { return c.Client(rand.N(len(c.Members))) }
func (c *Cluster) TakeClient(i int)                           { c.Members[i].client = nil }

func (c *Cluster) WaitLeader(t tb) int {
	running := slices.DeleteFunc(slices.Clone(c.Members), func(m *Member) bool { return m.server.Node().Err() != nil })
	for {
		for _, m := range running {
			m.WaitOK(t)
		}
		if leader, _ := running[0].server.Node().Leader(); leader != 0 {
			return slices.IndexFunc(c.Members, func(m *Member) bool { return m.ID() == uint64(leader) })
		}
	}
}

func (m *Member) Restart(tb) (err error) {
	m.bridge = &bridge{Listener: must(net.Listen("unix", m.socket))}
	m.config.Listener = m.bridge
	m.server, err = server.Start(context.Background(), m.config)
	return err
}

func (m *Member) Stop(tb) {
	if m.server == nil {
		return
	}
	now, cancel := context.WithCancel(context.Background())
	cancel()
	m.server.Close(now)
}

func (m *Member) WaitOK(tb)                   { must(0, m.server.Ready(context.Background())) }
func (m *Member) WaitStarted(tb)              {} // Restart has waited
func (m *Member) StopNotify() <-chan struct{} { return m.server.Node().Done() }
func (m *Member) ID() uint64                  { return uint64(m.config.Node.ID) }
func (m *Member) Launch() error               { return m.Restart(nil) }
func (m *Member) URL() string                 { return m.GRPCURL }
func (m *Member) Bridge() *bridge             { return m.bridge }

func (m *Member) InjectPartition(_ tb, others ...*Member)  { m.links(others, m.cluster.net.Cut) }
func (m *Member) RecoverPartition(_ tb, others ...*Member) { m.links(others, m.cluster.net.Heal) }

func (m *Member) links(others []*Member, change func(from, to string)) {
	for _, other := range others {
		change(m.host, other.host)
		change(other.host, m.host)
	}
}

// bridge is a listener whose connections can be broken, and held back.
type bridge struct {
	net.Listener
	paused sync.Mutex
	held   atomic.Bool // whether PauseConnections holds paused
	conns  sync.Map
}

func (b *bridge) Accept() (net.Conn, error) {
	conn, err := b.Listener.Accept()
	if err == nil {
		b.paused.Lock()
		b.conns.Store(conn, nil)
		b.paused.Unlock()
	}
	return conn, err
}

func (b *bridge) PauseConnections() {
	b.paused.Lock()
	b.held.Store(true)
}

func (b *bridge) UnpauseConnections() {
	if b.held.Swap(false) {
		b.paused.Unlock()
	}
}

func (b *bridge) Close() error {
	b.UnpauseConnections()
	return b.Listener.Close()
}

func (b *bridge) DropConnections() {
	for conn := range b.conns.Range {
		conn.(net.Conn).Close()
	}
}

func (m *Member) ReadyNotify() <-chan struct{} {
	m.WaitOK(nil)
	ready := make(chan struct{})
	close(ready)
	return ready
}

// Metric returns the first sample of /metrics that has a name and labels, or "".
func (m *Member) Metric(name string, labels ...string) (string, error) {
	dial := func(context.Context, string, string) (net.Conn, error) { return net.Dial("unix", m.socket) }
	response := must((&http.Client{Transport: &http.Transport{DialContext: dial, DisableKeepAlives: true}}).Get("http://localhost/metrics"))
	defer response.Body.Close()
	for line := range strings.Lines(string(must(io.ReadAll(response.Body)))) {
		if strings.HasPrefix(line, name) && !slices.ContainsFunc(labels, func(l string) bool { return !strings.Contains(line, l) }) {
			return strings.Fields(line)[1], nil
		}
	}
	return "", nil
}

func SkipIfNoGoFail(t tb) { t.Skip("needs etcd's failpoints") }

// A failpoint that a test passes to BeforeTest only delays etcd. It is ignored.
type failpoint struct{}

func WithFailpoint(string, string) failpoint { return failpoint{} }

func BeforeTest(t tb, _ ...failpoint) { testutil.RegisterLeakDetection(t) }

func NewClient(_ tb, config clientv3.Config) (*clientv3.Client, error) {
	config.Logger = zap.NewNop()
	return clientv3.New(config)
}

func WaitClientV3(_ tb, c clientv3.KV) { must(c.Get(context.Background(), "a")) }

func MakeSingleNodeClients(t tb, c *Cluster, made *[]*clientv3.Client) func() *clientv3.Client {
	return MakeMultiNodeClients(t, &Cluster{Members: c.Members[:1]}, made)
}

func MakeMultiNodeClients(t tb, c *Cluster, made *[]*clientv3.Client) func() *clientv3.Client {
	var mu sync.Mutex
	return func() *clientv3.Client {
		mu.Lock()
		defer mu.Unlock()
		*made = append(*made, must(NewClient(t, clientv3.Config{Endpoints: []string{c.Members[len(*made)%len(c.Members)].GRPCURL}})))
		return (*made)[len(*made)-1]
	}
}

func CloseClients(_ tb, all []*clientv3.Client) {
	for _, c := range all {
		must(0, c.Close())
	}
}

type services struct {
	Auth     pb.AuthClient
	KV       pb.KVClient
	Watch    pb.WatchClient
	Lease    pb.LeaseClient
	Lock     v3lockpb.LockClient
	Election v3electionpb.ElectionClient
}

func ToGRPC(c *clientv3.Client) services {
	conn := c.ActiveConnection()
	return services{
		pb.NewAuthClient(conn), pb.NewKVClient(conn), pb.NewWatchClient(conn), pb.NewLeaseClient(conn),
		v3lockpb.NewLockClient(conn), v3electionpb.NewElectionClient(conn),
	}
}

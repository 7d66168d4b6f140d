package server

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs/errorfs"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/tenet-go/tenet/internal/harness/service"
	kvservice "github.com/tenet-go/tenet/internal/harness/services/kv"
	"github.com/tenet-go/tenet/internal/harness/servicetest"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/server/internal/meta"
	"github.com/tenet-go/tenet/kv/server/internal/pebblestore"
	"github.com/tenet-go/tenet/kv/server/remote"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

// TestInProcess runs the workload of the key-value store on servers with Pebble.
// The clients in a server's process use etcd's API, and those outside the peer port.
func TestInProcess(t *testing.T) {
	all, d := &volumes{}, *kvservice.Description
	d.Name, d.API, d.Uncalled = "kv-server", nil, nil
	d.Settings = []service.Setting{
		service.Tuning("log", "raft multipaxos"),
		service.Tuning("commit-delay", "0s 20ms 200ms"),
		// With the production sizes, a run would never fill a write buffer.
		service.Choice("memtable", "16384 16384 65536"),
		service.Choice("recent", "0 2048 65536"),
	}
	d.New = func(r *service.Run) *service.Workload {
		if r.Elapsed() == 0 { // not a second cluster of the same run
			all = &volumes{}
		}
		return kvservice.ThroughEtcd(r)
	}
	d.Start = func(p *service.Process) (service.Node, error) { return startDescribed(p, all) }
	d.Repair = func(p *service.Process) error { return errors.Join(erase(p.Database), replicated.Repair(p.Config)) }
	servicetest.OnlyInProcess(t, &d)
}

func TestEveryMethodIsCalled(t *testing.T) {
	servicetest.CallsEveryMethod(t, &service.Description{API: []any{(*Server)(nil)}, Uncalled: map[string]string{
		"Server.Close":     "Shutdown is another name for it",
		"Server.Wait":      "it only waits for Done or a signal, and calls Close",
		"Server.Ready":     "the contract calls /readyz, as an operator would",
		"Server.Monitored": "it only adds lines to the node's status",
	}}, "contract_test.go")
}

func startDescribed(p *service.Process, all *volumes) (service.Node, error) {
	v, err := all.mount(p.Database)
	if err != nil {
		return nil, err
	}
	listener, err := p.Config.Network.Listen(":2379")
	if err != nil {
		return nil, err
	}
	config := Config{Node: service.NodeConfig(p.Config), Listener: listener, MaxOps: kv.MaxOps}
	if !config.named() { // a named node refuses Endpoints
		config.Endpoints = replicated.Peers{p.Config.ID: listener.Addr().String()}
	}
	config.Node.CommitDelay = p.Settings.Duration("commit-delay")
	config.GRPC = []grpc.ServerOption{grpc.NumStreamWorkers(4)} // for cheap restarts
	config.GRPC = append(config.GRPC, grpc.ChainUnaryInterceptor(tellFullDiskApart))
	s, err := startWith(context.Background(), config, func(s *Server, ctx context.Context) error { return startOnVolume(ctx, s, p, v) })
	if err != nil {
		listener.Close()
		return nil, err
	}
	conn := must(clientv3.New(clientv3.Config{
		Endpoints: []string{s.Addr().String()}, Logger: zap.NewNop(), DialOptions: []grpc.DialOption{grpc.WithContextDialer(p.Config.Network.Dial)},
	}))
	return kvservice.Node{Node: described{s, conn}, Store: etcdStore{remote.New(conn), conn, s.store}, Service: s.service, Log: s.Node()}, nil
}

// errFullDisk has a code that package remote takes for "not applied".
var errFullDisk = status.Error(codes.OutOfRange, "a disk is full")

// tellFullDiskApart gives a refusal for a full disk an error of its own. The real one
// is that of a full store, which the model expects to find in the log.
func tellFullDiskApart(ctx context.Context, request any, _ *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
	response, err := handle(ctx, request)
	if errors.Is(err, diskFull{}) {
		return nil, errFullDisk
	}
	return response, err
}

func startOnVolume(ctx context.Context, s *Server, p *service.Process, v *volume) error {
	db, state, err := pebblestore.Open(pebblestore.Options{
		Dir: storeDir, FS: errorfs.Wrap(v.live, errorfs.InjectorFunc(v.beforeOperation)), Logger: p.Config.Logger,
		Cache: 1 << 20, MemTable: int64(p.Settings.Int("memtable")), Recent: p.Settings.Int("recent"),
	})
	if err != nil {
		return err
	}
	if err = s.useStore(db, state); err == nil {
		s.node, err = replicated.Start(ctx, reporting{s.disk, p, v, &kvservice.Commands{Process: p}}, s.config.Node)
	}
	if err != nil {
		return errors.Join(err, db.Close())
	}
	return nil
}

// described is the service.Node.
type described struct {
	*Server
	conn *clientv3.Client
}

func (n described) Shutdown(ctx context.Context) error {
	err := n.Server.Shutdown(ctx)
	_ = n.conn.Close() // it always reports that it was canceled
	return err
}

func (n described) Health(ctx context.Context) error {
	response := httptest.NewRecorder()
	n.http.Handler.ServeHTTP(response, httptest.NewRequestWithContext(ctx, http.MethodGet, "/readyz?exclude=non_learner", http.NoBody))
	if response.Code != http.StatusOK {
		return errors.New(response.Body.String())
	}
	return service.LogHealth(ctx, n.node)
}

// reporting reports the commands of the store, but not those of the metadata table.
type reporting struct {
	*onDisk
	p        *service.Process
	volume   *volume
	commands *kvservice.Commands
}

func (a reporting) ApplyBatch(batch []rsm.Call) error {
	for i, c := range batch {
		if !meta.IsSwap(c.Command) {
			a.commands.Report(c.Index, strings.TrimPrefix(c.Command, withTTLTag), rulesOf(a.meta.Table()))
		}
		if err := a.onDisk.ApplyBatch(batch[i : i+1]); err != nil {
			return err
		}
		if !meta.IsSwap(c.Command) {
			a.commands.ReportResult(storeResult(batch[i]))
		}
	}
	return nil
}

// storeResult returns a result without the TTL that the server may have added.
func storeResult(c rsm.Call) string {
	if !strings.HasPrefix(c.Command, withTTLTag) {
		return c.Result
	}
	a := must(kv.DecodeAnswer(c.Result))
	a.Results = nil
	return a.Encode()
}

func (a reporting) Renumber(origin string, now time.Time) {
	kvservice.ReportRenumber(a.p, origin, now)
	a.onDisk.Renumber(origin, now)
}

func (a reporting) Sync() error { return errors.Join(a.onDisk.Sync(), a.volume.catchUp()) }

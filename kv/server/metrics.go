package server

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"

	"github.com/tenet-go/tenet/kv"
)

// metrics are a server's metrics, under etcd's names.
type metrics struct {
	server   *Server
	registry *prometheus.Registry
	methods  map[string]*methodMetrics // by full name; read-only while serving
	requests *prometheus.CounterVec

	watchers, pendingProposals, failedProposals atomic.Int64
	clients, peers                              traffic

	roundTrips *prometheus.HistogramVec
	scraped    chan struct{}

	collecting sync.Mutex
}

// methodMetrics are looked up once, to keep label hashing off the request path.
type methodMetrics struct {
	started prometheus.Counter
	handled [codes.Unauthenticated + 1]prometheus.Counter
	seconds prometheus.Observer // nil for streams
}

// register creates the metrics, after s has registered its gRPC services.
func (m *metrics) register(s *Server) {
	m.server, m.registry, m.methods = s, prometheus.NewRegistry(), map[string]*methodMetrics{}
	m.registry.MustRegister(m, collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	add, labels := promauto.With(m.registry), []string{"grpc_type", "grpc_service", "grpc_method", "grpc_code"}
	m.requests = add.NewCounterVec(prometheus.CounterOpts{Name: "etcd_server_client_requests_total", Help: "Client requests."}, []string{"type", "client_api_version"})
	m.scraped = make(chan struct{}, 1)
	m.roundTrips = add.NewHistogramVec(prometheus.HistogramOpts{
		Name: "etcd_network_peer_round_trip_time_seconds", Help: "Time to open a connection to a peer.", Buckets: prometheus.ExponentialBuckets(0.0001, 2, 16),
	}, []string{"To"})
	s.background.Go(m.probePeers)
	if s.disk != nil {
		m.registry.MustRegister(s.disk.commits)
	}
	started := add.NewCounterVec(prometheus.CounterOpts{Name: "grpc_server_started_total", Help: "RPCs started."}, labels[:3])
	handled := add.NewCounterVec(prometheus.CounterOpts{Name: "grpc_server_handled_total", Help: "RPCs completed."}, labels)
	seconds := add.NewHistogramVec(prometheus.HistogramOpts{Name: "grpc_server_handling_seconds", Help: "Latency of unary RPCs, except those that are slow by design."}, labels[:3])
	for service, info := range s.grpc.GetServiceInfo() {
		for _, method := range info.Methods {
			one, kind := &methodMetrics{}, "unary"
			switch {
			case method.IsClientStream:
				kind = "bidi_stream"
			case method.IsServerStream:
				kind = "server_stream"
			default:
				one.seconds = seconds.WithLabelValues(kind, service, method.Name)
			}
			one.started = started.WithLabelValues(kind, service, method.Name)
			for code := range one.handled {
				one.handled[code] = handled.WithLabelValues(kind, service, method.Name, codes.Code(code).String())
			}
			m.methods["/"+service+"/"+method.Name] = one
		}
	}
}

func newCommitHistogram() prometheus.Histogram {
	return prometheus.NewHistogram(prometheus.HistogramOpts{
		Name: "etcd_disk_backend_commit_duration_seconds", Help: "Latency of a commit to the database, which does not sync.", Buckets: prometheus.ExponentialBuckets(0.001, 2, 14),
	})
}

func (m *metrics) handler() http.Handler {
	return promhttp.HandlerFor(m.registry, promhttp.HandlerOpts{MaxRequestsInFlight: 16})
}

// begin counts a request. Clients choose the version, so only 3.0 to 3.9 become
// labels.
func (m *metrics) begin(ctx context.Context, kind string, method *methodMetrics) {
	version := "unknown"
	if v := metadata.ValueFromIncomingContext(ctx, rpctypes.MetadataClientAPIVersionKey); len(v) > 0 {
		if minor, is := strings.CutPrefix(v[0], "3."); is && len(minor) == 1 && '0' <= minor[0] && minor[0] <= '9' {
			version = v[0]
		}
	}
	m.requests.WithLabelValues(kind, version).Inc()
	method.started.Inc()
}

func (m *metrics) unary(ctx context.Context, request any, info *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (any, error) {
	method, began := m.methods[info.FullMethod], time.Now()
	m.begin(ctx, "unary", method)
	response, err := handle(ctx, request)
	if errors.Is(err, rpctypes.ErrGRPCNoSpace) {
		m.server.raiseNoSpace()
	}
	method.handled[countedCode(info.FullMethod, err)].Inc()
	if !slowByDesign(info.FullMethod, request) {
		method.seconds.Observe(time.Since(began).Seconds())
	}
	return response, err
}

func (m *metrics) streaming(service any, stream grpc.ServerStream, info *grpc.StreamServerInfo, handle grpc.StreamHandler) error {
	method := m.methods[info.FullMethod]
	if method == nil { // an unknown method
		return handle(service, stream)
	}
	m.begin(stream.Context(), "stream", method)
	err := handle(service, stream)
	method.handled[countedCode(info.FullMethod, err)].Inc()
	return err
}

// wait waits for Collect. After the node has stopped, later calls do not use the
// store.
func (m *metrics) wait() {
	m.collecting.Lock()
	defer m.collecting.Unlock() //nolint:gocritic // staticcheck refuses an empty critical section
}

// Describe implements prometheus.Collector, without declaring the metrics.
func (m *metrics) Describe(chan<- *prometheus.Desc) {}

// Collect reports the state of the node and the store.
func (m *metrics) Collect(out chan<- prometheus.Metric) {
	m.collecting.Lock()
	defer m.collecting.Unlock()
	s := m.server
	node, err := s.node.Status()
	if err != nil {
		return // the server is stopping
	}
	select {
	case m.scraped <- struct{}{}:
	default:
	}
	report := func(kind prometheus.ValueType, name, help string, value uint64, labels prometheus.Labels) {
		out <- prometheus.MustNewConstMetric(prometheus.NewDesc(name, help, nil, labels), kind, float64(value))
	}
	gauge := func(name, help string, value uint64) { report(prometheus.GaugeValue, name, help, value, nil) }
	counter := func(name, help string, value uint64) { report(prometheus.CounterValue, name, help, value, nil) }
	flag := func(name, help string, set bool) { gauge(name, help, map[bool]uint64{true: 1}[set]) }

	report(prometheus.GaugeValue, "etcd_server_id", "Member ID, in hexadecimal.", 1, prometheus.Labels{"server_id": fmt.Sprintf("%x", uint64(node.ID))})
	report(prometheus.GaugeValue, "etcd_server_version", "Version of etcd's API.", 1, prometheus.Labels{"server_version": APIVersion})
	flag("etcd_server_has_leader", "Whether a leader is known.", node.Leader != 0)
	flag("etcd_server_is_leader", "Whether this member is the leader.", node.Leader == node.ID)
	flag("etcd_server_is_learner", "Whether this member is a learner.", isLearner(node, node.ID))
	counter("etcd_server_leader_changes_seen_total", "Terms in which a leader was seen.", node.LeaderChanges)
	counter("etcd_server_proposals_failed_total", "Writes that failed in consensus.", uint64(m.failedProposals.Load()))
	gauge("etcd_server_proposals_pending", "Client writes that wait for their result.", uint64(m.pendingProposals.Load()))
	gauge("etcd_server_proposals_committed_total", "Index of the last committed log entry.", node.Committed)
	gauge("etcd_server_proposals_applied_total", "Index of the last applied log entry.", node.Applied)

	counter("etcd_network_client_grpc_received_bytes_total", "Bytes received from gRPC clients.", m.clients.received.Load())
	counter("etcd_network_client_grpc_sent_bytes_total", "Bytes sent to gRPC clients.", m.clients.sent.Load())
	counter("etcd_network_peer_received_bytes_total", "Bytes received on all peer connections.", m.peers.received.Load())
	counter("etcd_network_peer_sent_bytes_total", "Bytes sent on all peer connections.", m.peers.sent.Load())
	counter("tenet_kv_rejected_connections_total", "Connections closed for lack of file descriptors.", uint64(s.conns.rejected.Load()))
	if certificates := s.keyring.expiring(); len(certificates) > 0 {
		first := slices.MinFunc(certificates, func(a, b expiring) int { return a.NotAfter.Compare(b.NotAfter) })
		gauge("tenet_kv_certificate_expiry_timestamp_seconds", "When the client port's certificate or CA expires, in Unix time.", uint64(max(first.NotAfter.Unix(), 0)))
	}
	for _, p := range node.Peers {
		report(prometheus.CounterValue, "etcd_network_peer_sent_failures_total", "Messages to a peer that were dropped.",
			p.Dropped, prometheus.Labels{"To": fmt.Sprintf("%x", uint64(p.ID))})
	}

	times, buckets := node.Log.FrameTimes, map[float64]uint64{}
	for i, count := range times.AtMost {
		buckets[(time.Millisecond << i).Seconds()] = count
	}
	fsync := prometheus.NewDesc("etcd_disk_wal_fsync_duration_seconds", "Latency of a write to the write-ahead log, with its sync.", nil, nil)
	out <- prometheus.MustNewConstHistogram(fsync, times.Count, times.Sum.Seconds(), buckets)

	// Alerts compare the size with the quota, which does not count files here.
	used, limit := s.usage()
	gauge("etcd_mvcc_db_total_size_in_bytes", "Size of keys, values, history and leases, which the quota limits.", used)
	gauge("etcd_mvcc_db_total_size_in_use_in_bytes", "The same size: free space does not count toward the quota.", used)
	gauge("etcd_server_quota_backend_bytes", "Size limit of the store.", limit)
	if s.disk != nil {
		gauge("tenet_kv_database_bytes", "Size of the database's files.", uint64(s.disk.db.Size()))
		gauge("tenet_kv_block_cache_bytes", "Size of the blocks in the database's cache.", uint64(s.disk.db.Cached()))
	}
	var compacted, puts uint64
	s.service.View(func(state *kv.State) { compacted, puts = state.Compacted(), state.Puts() })
	counter("etcd_mvcc_put_total", "Puts that this member has applied.", puts)
	keys := s.service.Freeze()
	defer keys.Close()
	if a := keys.Get(kv.Op{Kind: kv.KindGet, Span: kv.Prefix(""), Without: kv.WithoutPairs}); a.Err() == nil {
		gauge("etcd_debugging_mvcc_keys_total", "Live keys.", a.Results[0].Count)
	}
	gauge("etcd_debugging_mvcc_compact_revision", "Revision of the last compaction.", compacted)
	gauge("etcd_debugging_mvcc_current_revision", "Current revision.", s.revision())
	gauge("etcd_debugging_mvcc_watcher_total", "Watchers on this member.", uint64(m.watchers.Load()))
}

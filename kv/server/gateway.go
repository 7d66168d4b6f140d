package server

import (
	"bytes"
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/grpc-ecosystem/grpc-gateway/v2/runtime"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/etcdserverpb/gw"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb"
	electiongw "go.etcd.io/etcd/server/v3/etcdserver/api/v3election/v3electionpb/gw"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
	lockgw "go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb/gw"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
)

const (
	// maxGatewayResponse bounds a message before it is converted to JSON, as in etcd.
	maxGatewayResponse = 1<<31 - 1
	// requestTimeout bounds the time to receive an HTTP request, except for the
	// body of a stream, and to send a response that is not the gateway's.
	requestTimeout = 30 * time.Second
)

// httpClient is an HTTP connection. Its gateway calls go through a gRPC
// connection of their own, which has the same certificate and address. So they
// pass the same checks as gRPC calls, and no header can claim an identity.
type httpClient struct {
	*clientConn
	grpc *grpc.ClientConn // nil until the first call; HTTP/1 requests are sequential
	// pending counts the response to the current call against the budget.
	pending *connection
}

func (c *httpClient) close() {
	if c.grpc != nil {
		_ = c.grpc.Close() // fails only the second time
	}
}

type httpClientKey struct{}

func httpClientOf(ctx context.Context) *httpClient { return ctx.Value(httpClientKey{}).(*httpClient) }

// newHTTP returns the server of the JSON gateway, health checks and metrics.
func (s *Server) newRoutes() http.Handler {
	mux := http.NewServeMux()
	s.handleHealth(mux)
	mux.Handle("GET /metrics", s.metrics.handler())
	if !s.config.HTTP.NoGateway {
		gateway := exceptOnMetricsPorts(s.gateway(sync.OnceValues(newGatewayMux)))
		mux.Handle("/v3/", gateway)
		mux.Handle("/v3beta/", gateway)
	}
	if debug := s.config.HTTP.Debug; debug != nil {
		mux.Handle("/debug/", exceptOnMetricsPorts(s.forAdministrators(debug)))
	}
	mux.Handle("POST /tenet/finalize", exceptOnMetricsPorts(s.forAdministrators(http.HandlerFunc(s.serveFinalize))))
	return mux
}

func (s *Server) newHTTP(routes http.Handler) *http.Server {
	var clients sync.Map // net.Conn to *httpClient
	var protocols http.Protocols
	protocols.SetHTTP1(true)
	protocols.SetUnencryptedHTTP2(true) // route has done the TLS handshake
	return &http.Server{
		Protocols: &protocols,
		Handler:   s.config.HTTP.guard(routes), MaxHeaderBytes: 64 << 10, IdleTimeout: 10 * time.Minute,
		ReadTimeout: requestTimeout, WriteTimeout: requestTimeout + 2*s.config.Node.ElectionTimeout, // a probe may wait for a quorum
		ErrorLog: slog.NewLogLogger(s.config.Node.Logger.Handler(), slog.LevelWarn),
		ConnContext: func(ctx context.Context, conn net.Conn) context.Context {
			client := &httpClient{clientConn: conn.(*clientConn)}
			clients.Store(conn, client)
			return context.WithValue(ctx, httpClientKey{}, client)
		},
		ConnState: func(conn net.Conn, state http.ConnState) {
			if state != http.StateClosed {
				return
			}
			if client, found := clients.LoadAndDelete(conn); found {
				client.(*httpClient).close()
			}
		},
	}
}

func exceptOnMetricsPorts(next http.Handler) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if httpClientOf(r.Context()).serves == OnlyMetrics {
			http.NotFound(w, r)
			return
		}
		next.ServeHTTP(w, r)
	}
}

// HTTP configures HTTP on the client ports.
//
// A request body, also that of a whole stream, has at most twice
// Config.MaxRequest plus 1 MiB, and its header at most 64 KiB. A request must
// arrive within 30 seconds, except for the chunked body of a watch or
// keep-alive stream. A malformed request ends its stream. A response has at
// most 2 GiB before it is converted to JSON.
type HTTP struct {
	// NoGateway disables the JSON gateway.
	NoGateway bool
	// Origins lists the origins of the web pages that may send requests, or "*".
	// By default none may, because a browser would lend them its certificate and
	// its access to the network.
	Origins []string
	// Hosts, if not empty, lists the host names that plaintext requests may be
	// addressed to, or "*".
	Hosts []string
	// Debug, if not nil, serves the paths below /debug/ to administrators.
	Debug http.Handler
}

// guard enforces Origins and Hosts.
func (c HTTP) guard(next http.Handler) http.Handler {
	has := func(list []string, s string) bool { return slices.Contains(list, s) || slices.Contains(list, "*") }
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if len(c.Hosts) > 0 && httpClientOf(r.Context()).identity == nil && !has(c.Hosts, (&url.URL{Host: r.Host}).Hostname()) {
			http.Error(w, "the host name of this request is not in --host-whitelist", http.StatusMisdirectedRequest)
			return
		}
		if origin := r.Header.Get("Origin"); origin != "" {
			if !has(c.Origins, origin) {
				http.Error(w, "the origin of this request is not in --cors", http.StatusForbidden)
				return
			}
			w.Header().Set("Access-Control-Allow-Origin", origin)
			w.Header().Set("Access-Control-Allow-Headers", "accept, content-type, authorization")
			if w.Header().Set("Vary", "Origin"); r.Method == http.MethodOptions {
				return
			}
		}
		next.ServeHTTP(w, r)
	})
}

func newGatewayMux() (*runtime.ServeMux, error) {
	mux := runtime.NewServeMux(runtime.WithMarshalerOption(runtime.MIMEWildcard, marshaler{&runtime.JSONPb{
		MarshalOptions:   protojson.MarshalOptions{UseProtoNames: true},
		UnmarshalOptions: protojson.UnmarshalOptions{DiscardUnknown: true},
	}}), runtime.WithStreamErrorHandler(func(ctx context.Context, err error) *status.Status {
		return status.Convert(etcdError(blame(ctx, err)))
	}))
	ctx, conn := context.Background(), callersConn{}
	return mux, errors.Join(
		gw.RegisterKVHandlerClient(ctx, mux, pb.NewKVClient(conn)),
		gw.RegisterWatchHandlerClient(ctx, mux, pb.NewWatchClient(conn)),
		gw.RegisterLeaseHandlerClient(ctx, mux, pb.NewLeaseClient(conn)),
		gw.RegisterClusterHandlerClient(ctx, mux, pb.NewClusterClient(conn)),
		gw.RegisterMaintenanceHandlerClient(ctx, mux, pb.NewMaintenanceClient(conn)),
		gw.RegisterAuthHandlerClient(ctx, mux, pb.NewAuthClient(conn)),
		lockgw.RegisterLockHandlerClient(ctx, mux, v3lockpb.NewLockClient(conn)),
		electiongw.RegisterElectionHandlerClient(ctx, mux, v3electionpb.NewElectionClient(conn)),
	)
}

func (s *Server) gateway(routes func() (*runtime.ServeMux, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		client := httpClientOf(r.Context())
		if rest, beta := strings.CutPrefix(r.URL.Path, "/v3beta/"); beta {
			r.URL.Path = "/v3/" + rest
		}
		if err := s.limitBody(w, r); err != nil {
			code := http.StatusBadRequest
			if _, large := errors.AsType[*http.MaxBytesError](err); large {
				code = http.StatusRequestEntityTooLarge
			}
			http.Error(w, err.Error(), code)
			return
		}
		if r.ProtoMajor > 1 { // its requests are concurrent, so they share nothing
			client = &httpClient{clientConn: client.clientConn}
			defer client.close()
			r = r.WithContext(context.WithValue(r.Context(), httpClientKey{}, client))
		}
		mux, err := routes()
		if err == nil && client.grpc == nil {
			client.grpc, err = s.dialAs(client.clientConn)
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}
		if streamsRequests(r) {
			ctx, fail := context.WithCancelCause(r.Context())
			defer fail(nil)
			r = r.WithContext(ctx)
			r.Body = requestStream{r.Body, fail}
		}
		client.pending = s.budget.track(client.clientConn)
		defer client.pending.forget()
		mux.ServeHTTP(w, r)
	}
}

func streamsRequests(r *http.Request) bool {
	return r.URL.Path == "/v3/watch" || r.URL.Path == "/v3/lease/keepalive"
}

// limitBody bounds the size of a request's body, and lifts the deadlines once it
// has read the body. It does not read the chunked body of a stream, whose client
// may send more requests as responses arrive.
func (s *Server) limitBody(w http.ResponseWriter, r *http.Request) error {
	control, limit := http.NewResponseController(w), 2*int64(s.config.MaxRequest)+1<<20
	if err := control.SetWriteDeadline(time.Time{}); err != nil {
		return err
	}
	if r.ContentLength < 0 && streamsRequests(r) {
		// Another goroutine reads the body. It must not touch w, and may still be
		// reading when the gateway returns.
		r.Body = http.MaxBytesReader(nil, r.Body, limit)
		if r.ProtoMajor == 1 { // HTTP/2 would drain a connection that other requests share
			w.Header().Set("Connection", "close")
		}
		return errors.Join(control.EnableFullDuplex(), control.SetReadDeadline(time.Time{}))
	}
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, limit))
	if err != nil {
		return err
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	return control.SetReadDeadline(time.Time{})
}

// requestStream is the body of a call that takes a stream of requests.
type requestStream struct {
	io.ReadCloser
	fail context.CancelCauseFunc
}

// marshaler ends a stream whose next request cannot be read. grpc-gateway would
// only stop reading, and then not even notice that the client has left.
type marshaler struct{ *runtime.JSONPb }

func (m marshaler) NewDecoder(body io.Reader) runtime.Decoder {
	decoder := m.JSONPb.NewDecoder(body)
	return runtime.DecoderFunc(func(request any) error {
		err := decoder.Decode(request)
		if stream, is := body.(requestStream); is && err != nil && !errors.Is(err, io.EOF) {
			stream.fail(status.Errorf(codes.InvalidArgument, "cannot read the next request: %v", err))
		}
		return err
	})
}

// dialAs connects to the gRPC server in memory, with the identity of client.
func (s *Server) dialAs(client *clientConn) (*grpc.ClientConn, error) {
	dial := func(context.Context, string) (net.Conn, error) {
		near, far := net.Pipe()
		s.grpcConns.hand(&clientConn{Conn: meteredConn{far, &s.metrics.clients}, remote: client.remote, identity: client.identity})
		return near, nil
	}
	return grpc.NewClient("passthrough:///gateway", grpc.WithContextDialer(dial), grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithStaticStreamWindowSize(1<<20), grpc.WithStaticConnWindowSize(1<<20), grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(maxGatewayResponse)))
}

// callersConn sends each call through the connection of its httpClient.
type callersConn struct{}

func (callersConn) Invoke(ctx context.Context, method string, request, response any, options ...grpc.CallOption) error {
	client := httpClientOf(ctx)
	err := client.grpc.Invoke(ctx, method, request, response, options...)
	client.pending.charge(4 * proto.Size(response.(proto.Message))) // the message, and its JSON as that grows
	return err
}

func (callersConn) NewStream(ctx context.Context, stream *grpc.StreamDesc, method string, options ...grpc.CallOption) (grpc.ClientStream, error) {
	return httpClientOf(ctx).grpc.NewStream(ctx, stream, method, options...)
}

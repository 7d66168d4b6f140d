package server

import (
	"bufio"
	"context"
	"crypto/tls"
	"encoding/json"
	"io"
	"net"
	"net/http"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/replicated"
)

// web is an HTTP client of one server. With TLS it also offers HTTP/2, as curl
// and Prometheus do.
type web struct {
	t      *testing.T
	client *http.Client
	base   string
	header http.Header
}

func (c *three) web(secure *tls.Config, s *Server) *web {
	dial := func(ctx context.Context, _, address string) (net.Conn, error) {
		return c.net.Host("client").Dial(ctx, address)
	}
	client := &http.Client{Transport: &http.Transport{DialContext: dial, TLSClientConfig: secure, ForceAttemptHTTP2: true}}
	c.t.Cleanup(client.CloseIdleConnections)
	return &web{c.t, client, s.config.ClientURLs[0], http.Header{}}
}

func (w *web) open(path string, body io.Reader) *http.Response {
	r := must(http.NewRequestWithContext(w.t.Context(), map[bool]string{true: "GET", false: "POST"}[body == nil], w.base+path, body))
	r.Header = w.header
	response := must(w.client.Do(r))
	w.t.Cleanup(func() { _ = response.Body.Close() })
	return response
}

// expect checks a response, without regard to the spaces that protojson adds.
func (w *web) expect(path, body string, code int, parts ...string) string {
	w.t.Helper()
	var in io.Reader
	if body != "" {
		in = strings.NewReader(body)
	}
	response := w.open(path, in)
	text := string(must(io.ReadAll(response.Body)))
	require.Equal(w.t, code, response.StatusCode, text)
	for _, part := range parts {
		require.Contains(w.t, strings.ReplaceAll(text, `, "`, `,"`), part)
	}
	return text
}

func TestGateway(t *testing.T) {
	simulate(t, Config{MaxRequest: 1000, HTTP: HTTP{Origins: []string{"https://friend"}}}, func(t *testing.T, c *three) {
		w := c.web(nil, c.follower)
		requests, send := io.Pipe()
		defer func() { _ = send.Close() }()
		go io.WriteString(send, `{"create_request":{"key":"Yg=="}}`) //nolint:errcheck // a response shows that it arrived
		chunked := bufio.NewReader(w.open("/v3/watch", requests).Body)
		must(chunked.ReadString('\n'))
		must(io.WriteString(send, `{"create_request":{"key":"YQ=="}}`))
		whole := bufio.NewReader(w.open("/v3/watch", strings.NewReader(`{"create_request":{"key":"YQ=="}}`)).Body)
		for _, watch := range []*bufio.Reader{chunked, whole} {
			require.Contains(t, must(watch.ReadString('\n')), `"created":true`)
		}
		time.Sleep(time.Minute) // virtual; watches outlive requestTimeout
		w.expect("/v3/kv/put", `{"key":"YQ==","value":"MQ=="}`, 200, `"revision":"2"`)
		w.expect("/v3beta/kv/range", `{"key":"YQ=="}`, 200, `"mod_revision":"2"`, `"value":"MQ=="`)
		for _, watch := range []*bufio.Reader{chunked, whole} {
			require.Contains(t, must(watch.ReadString('\n')), `"value":"MQ=="`)
		}
		w.expect("/v3/kv/range", `{"key":"YQ==","revision":9}`, 400, "required revision is a future revision")
		w.expect("/v3/kv/range", `{`, 400)
		w.expect("/v3/kv/put", strings.Repeat(" ", 1<<20+2001), 413)
		w.header.Set("Origin", "https://friend")
		w.expect("/v3/kv/range", `{"key":"YQ=="}`, 200)
		w.header.Set("Origin", "https://stranger")
		w.expect("/v3/kv/range", `{"key":"YQ=="}`, 403, "--cors")
	})
}

// The client sends the start of a request, and then stalls.
func TestStalledAndMalformedRequestsEnd(t *testing.T) {
	const chunked = " HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n"
	simulate(t, Config{MaxRequest: 1000}, func(t *testing.T, c *three) {
		for _, test := range [][2]string{
			{"GET /metrics HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\n", "Connection: close"},
			{"POST /v3/kv/put" + chunked + "1\r\n{\r\n", "400 Bad Request"},
			{"POST /v3/watch" + chunked + "1\r\n}\r\n0\r\n\r\n", "invalid character"},
			{"POST /v3beta/watch" + chunked + "100800\r\n" + strings.Repeat(" ", 0x100800) + "\r\n0\r\n\r\n", "body too large"},
		} {
			conn := must(c.net.Host("client").Dial(t.Context(), c.leader.config.Listen))
			require.NoError(t, conn.SetDeadline(time.Now().Add(2*requestTimeout)))
			must(io.WriteString(conn, test[0]))
			response, err := io.ReadAll(conn)
			require.NoError(t, err, "%.30q", test[0])
			require.Contains(t, string(response), test[1])
			require.NoError(t, conn.Close())
		}
	})
}

func TestANodeWithoutAnIDIsAnError(t *testing.T) {
	_, config := unstarted(t, Config{InMemory: true})
	require.ErrorContains(t, failure(Start(t.Context(), config)), "ID")
}

func TestGatewayHasTheCallersPermissions(t *testing.T) {
	s := secure(t, "ann write a\nnode write \"\"")
	simulate(t, s.Config, func(t *testing.T, c *three) {
		ann := c.web(s.showing(issue(t, "ann", s.users)), c.leader)
		ann.expect("/v3/kv/put", `{"key":"YQ=="}`, 200)
		ann.expect("/v3/kv/put", `{"key":"Yg=="}`, 403, "permission denied")
		for _, path := range []string{"cluster/member/add", "cluster/member/remove", "cluster/member/update", "cluster/member/promote", "maintenance/transfer-leadership"} {
			ann.expect("/v3/"+path, `{}`, 403)
		}
		ann.expect("/v3/maintenance/alarm", `{"action":"DEACTIVATE"}`, 403)
		c.web(s.showing(issue(t, "bob", s.users)), c.leader).expect("/v3/kv/range", `{"key":"YQ=="}`, 403)
		_, err := c.web(s.showing(&certificate{}), c.leader).client.Get(ann.base + "/health") //nolint:bodyclose // there is none
		require.Error(t, err)
	})
}

func TestGatewayPassesTokensOn(t *testing.T) {
	simulate(t, Config{BcryptCost: 4}, func(t *testing.T, c *three) {
		w := c.web(nil, c.follower)
		w.expect("/v3/auth/user/add", `{"name":"root","password":"p"}`, 200)
		w.expect("/v3/auth/role/add", `{"name":"root"}`, 200)
		w.expect("/v3/auth/user/grant", `{"user":"root","role":"root"}`, 200)
		w.expect("/v3/auth/enable", `{}`, 200)
		var login struct{ Token string }
		require.NoError(t, json.Unmarshal([]byte(w.expect("/v3/auth/authenticate", `{"name":"root","password":"p"}`, 200)), &login))
		w.header.Set("Authorization", login.Token)
		w.expect("/v3/kv/put", `{"key":"YQ=="}`, 200)
		w.header.Del("Authorization") // on the same connection
		w.expect("/v3/kv/put", `{"key":"YQ=="}`, 400, "user name is empty")
		w.expect("/readyz", "", 200)
	})
}

func TestHealthChecks(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		w := c.web(nil, c.follower)
		w.expect("/version", "", 200, `"etcdserver":"3.7.0","etcdcluster":"3.7.0"`)
		w.expect("/health", "", 200, `{"health":"true","reason":""}`)
		require.Equal(t, "ok\n", w.expect("/readyz", "", 200))
		w.expect("/readyz?verbose", "", 200, "[+]linearizable_read ok\n")
		c.isolate(c.follower)
		time.Sleep(10 * time.Second) // virtual
		w.expect("/health", "", 503, `{"health":"false","reason":"RAFT NO LEADER"}`)
		w.expect("/readyz", "", 503, "[-]linearizable_read failed")
		for _, path := range []string{"/livez", "/health?serializable=true", "/readyz?exclude=linearizable_read", "/readyz/non_learner"} {
			w.expect(path, "", 200)
		}
		w.expect("/metrics", "", 200, "etcd_server_has_leader 0\n")
		require.Regexp(t, `etcd_network_peer_sent_failures_total{To="\d"} [1-9]`, c.web(nil, c.leader).expect("/metrics", "", 200))
	})
}

func TestMetrics(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		ctx, conn, w := t.Context(), c.dial(c.leader), c.web(nil, c.leader)
		watch, stop := context.WithCancel(ctx)
		must(watching(watch, conn, &pb.WatchCreateRequest{Key: []byte("a")}).Header())
		must(conn.Put(ctx, "a", ""))
		require.Error(t, failure(conn.Get(ctx, "a", clientv3.WithRev(9))))
		require.Regexp(t, `etcd_disk_wal_fsync_duration_seconds_count [1-9]`, w.expect("/metrics", "", 200,
			"etcd_server_is_leader 1\n", "etcd_server_leader_changes_seen_total 1\n", "etcd_debugging_mvcc_watcher_total 1\n",
			`grpc_server_handled_total{grpc_code="OK",grpc_method="Put",grpc_service="etcdserverpb.KV",grpc_type="unary"} 1`,
			`grpc_server_handled_total{grpc_code="OutOfRange",grpc_method="Range",grpc_service="etcdserverpb.KV",grpc_type="unary"} 1`))
		stop()
		must(conn.MoveLeader(ctx, uint64(c.follower.config.Node.ID)))
		c.isolate(c.leader)
		require.Error(t, failure(conn.Put(ctx, "a", "")))
		w.expect("/metrics", "", 200, "etcd_server_leader_changes_seen_total 2\n", "etcd_debugging_mvcc_watcher_total 0\n", "etcd_server_proposals_failed_total 1\n")
	})
}

func TestAFullStoreRaisesAnAlarm(t *testing.T) {
	simulate(t, Config{Memory: kv.Limits{Total: 3000}}, func(t *testing.T, c *three) {
		ctx, conn, other, w := t.Context(), c.dial(c.follower), c.dial(c.leader), c.web(nil, c.leader)
		require.ErrorIs(t, failure(conn.Put(ctx, "a", strings.Repeat("x", 3000))), rpctypes.ErrNoSpace)
		must(conn.Put(ctx, "a", "this fits"))
		alarms := must(other.AlarmList(ctx)).Alarms
		require.Len(t, alarms, 1)
		require.EqualValues(t, c.follower.config.Node.ID, alarms[0].MemberID)
		w.expect("/health", "", 503, "ALARM NOSPACE")
		w.expect("/health?exclude=NOSPACE", "", 200)
		require.Len(t, must(other.AlarmDisarm(ctx, &clientv3.AlarmMember{})).Alarms, 1)
		require.Empty(t, must(conn.AlarmList(ctx)).Alarms)
		w.expect("/health", "", 200)
	})
}

func TestADivergedMemberIsCorrupt(t *testing.T) {
	simulate(t, Config{}, func(t *testing.T, c *three) {
		ctx, conn, id := t.Context(), c.dial(c.leader), uint64(c.follower.config.Node.ID)
		time.Sleep(5 * time.Second) // virtual, until the follower is idle
		c.follower.service.Apply(0, kv.Command{Do: &kv.Txn{Then: []kv.Op{kv.Put("a", "only here")}}}.Encode())
		must(conn.Put(ctx, "b", ""))
		<-c.follower.Done()
		require.ErrorIs(t, c.follower.Wait(ctx), replicated.ErrDiverged)
		c.failed = c.follower
		time.Sleep(5 * time.Second)
		alarms := must(conn.AlarmList(ctx)).Alarms
		require.Len(t, alarms, 1)
		require.Equal(t, []any{id, pb.AlarmType_CORRUPT}, []any{alarms[0].MemberID, alarms[0].Alarm})
		c.web(nil, c.leader).expect("/health", "", 200)
		require.ErrorContains(t, failure(conn.AlarmDisarm(ctx, &clientv3.AlarmMember{})), "remove the member")
		must(conn.MemberRemove(ctx, id))
		require.Empty(t, must(conn.AlarmList(ctx)).Alarms)
	})
}

func TestOnlyAStaleSocketIsReplaced(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("needs Unix")
	}
	t.Chdir(t.TempDir()) // socket paths must be short
	config := Config{Ports: []Port{{URL: "unix://socket"}}}
	first := must(config.listen())[0].Listener.(*net.UnixListener)
	config.Listener = nil
	require.ErrorContains(t, failure(config.listen()), "already in use")
	first.SetUnlinkOnClose(false) // as after kill -9
	require.NoError(t, first.Close())
	require.NoError(t, must(config.listen())[0].Close())
}

// A proxy for gRPC offers the same protocols as an HTTP client.
func TestTheFirstRequestChoosesBetweenGRPCAndHTTP(t *testing.T) {
	s := secure(t, `node write ""`)
	simulate(t, s.Config, func(t *testing.T, c *three) {
		user := issue(t, "node", s.users)
		response := c.web(s.showing(user), c.leader).open("/version", nil) //nolint:bodyclose // open closes it
		require.Equal(t, []int{200, 2}, []int{response.StatusCode, response.ProtoMajor})

		proxy := c.web(s.showing(user), c.leader)
		proxy.header.Set("Content-Type", "application/grpc")
		const empty, serving = "\x00\x00\x00\x00\x00", "\x00\x00\x00\x00\x02\x08\x01"
		require.Equal(t, serving, proxy.expect("/grpc.health.v1.Health/Check", empty, 200))
	})
}

package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

func freeURL(t *testing.T) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer l.Close()
	return "http://" + l.Addr().String()
}

// lines is a writer that passes on each write.
type lines chan string

func (l lines) Write(b []byte) (int, error) {
	l <- string(b)
	return len(b), nil
}

// startMember returns a client of a member that is ready, and what stops it.
func startMember(t *testing.T, flags string) (*clientv3.Client, func()) {
	ctx, cancel := context.WithCancel(t.Context())
	out, done := make(lines, 1), make(chan struct{})
	go func() {
		defer close(done)
		defer close(out)
		run(ctx, strings.Fields(flags+" -election-timeout 200 --listen-client-urls http://127.0.0.1:0"), nil, out, t.Output())
	}()
	stop := func() { cancel(); <-done }
	t.Cleanup(stop)
	_, address, ready := strings.Cut(strings.TrimSpace(<-out), " at ")
	require.True(t, ready)
	conn, err := clientv3.New(clientv3.Config{Endpoints: []string{address}, Logger: zap.NewNop()})
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	return conn, stop
}

func TestAMemberJoinsAndMoves(t *testing.T) {
	ctx, dir, a, b, moved, metrics := t.Context(), t.TempDir(), freeURL(t), freeURL(t), freeURL(t), freeURL(t)
	first, _ := startMember(t, fmt.Sprintf("--name a --data-dir %s/a --initial-cluster-token t --initial-cluster a=%s --listen-peer-urls %s,%[2]s --listen-metrics-urls %[4]s",
		dir, a, freeURL(t), metrics))
	for path, want := range map[string]int{"/livez": 200, "/v3/kv/range": 404} {
		response, err := http.Get(metrics + path)
		require.NoError(t, err)
		require.NoError(t, response.Body.Close())
		require.Equal(t, want, response.StatusCode)
	}
	joiner := fmt.Sprintf("--name b --data-dir %s/b --initial-cluster-state existing --initial-cluster a=%s,b=%s --listen-peer-urls ", dir, a, b)
	_, out := output(ctx, strings.Fields(joiner+b+" --listen-client-urls http://127.0.0.1:0")...)
	require.Contains(t, out, "etcdctl member add b --peer-urls "+b)
	added, err := first.MemberAddAsLearner(ctx, []string{b})
	require.NoError(t, err)
	_, out = output(ctx, strings.Fields(joiner+b+" --listen-client-urls http://127.0.0.1:0 --initial-cluster-state new")...)
	require.Contains(t, out, "already run a cluster without this one")
	_, stop := startMember(t, joiner+b)
	stop()
	_, err = first.MemberUpdate(ctx, added.Member.ID, []string{moved})
	require.NoError(t, err)
	second, _ := startMember(t, fmt.Sprintf("--name b --data-dir %s/b --listen-peer-urls %s --initial-advertise-peer-urls %s", dir, moved, b))
	list, err := second.MemberList(ctx)
	require.NoError(t, err)
	require.Equal(t, []string{moved}, list.Members[0].PeerURLs)
	require.Equal(t, added.Header.ClusterId, list.Header.ClusterId)
	_, out = output(ctx, strings.Fields(fmt.Sprintf("--name a --data-dir %s/lost --initial-cluster-state existing --initial-cluster a=%s,b=%s "+
		"--listen-peer-urls %[2]s --listen-client-urls http://127.0.0.1:0", dir, a, moved))...)
	require.Contains(t, out, fmt.Sprintf("etcdctl member remove %x", added.Header.MemberId))
}

// The flags are only evaluated: nothing listens at these addresses.
func TestFlagsAtARestart(t *testing.T) {
	const wildcard, two = "--listen-peer-urls http://0.0.0.0:1", "--initial-cluster default=http://a:1,b=http://b:1"
	for _, c := range []struct {
		flags          string
		nodes          []machine.NodeID // besides this one
		address, wrong string
	}{
		{flags: wildcard, address: "localhost:2380"},
		{flags: wildcard + " --initial-advertise-peer-urls http://0.0.0.0:1 --initial-cluster default=http://0.0.0.0:1", address: "0.0.0.0:1"},
		{flags: wildcard, nodes: []machine.NodeID{1}, wrong: "peers cannot dial"},
		{flags: two, nodes: []machine.NodeID{newEtcdFlags().id("b", "b:1")}, address: "a:1"},
		{flags: two, address: "a:1", wrong: "separate cluster"},
	} {
		e, err := parseEtcd(strings.Fields(c.flags))
		require.NoError(t, err)
		require.NoError(t, e.completePeers())
		id := e.id("default", c.address)
		err = e.restart(host.Identity{Node: id, Nodes: append(c.nodes, id)})
		require.Equal(t, c.address, e.config.Node.Peers[id])
		if problems := fmt.Sprint(err, e.reports); c.wrong == "" {
			require.Equal(t, "<nil> []", problems)
		} else {
			require.Contains(t, problems, c.wrong)
		}
	}
}

func TestBadEtcdFlagsStartNoServer(t *testing.T) {
	etcd := t.TempDir()
	require.NoError(t, os.MkdirAll(filepath.Join(etcd, "member", "wal"), 0o700))
	for flags, want := range map[string]string{
		"--naim=a":                                                    "unknown flag: --naim",
		"--client-cert-auth true":                                     `"true" is not a flag`,
		"--data-dir=" + etcd:                                          "tenet-kv snapshot restore etcd.db --name default",
		"--force-new-cluster":                                         "needs a member's data",
		"--client-crl-file=a":                                         "need a client CA",
		"--auth-token=jwt":                                            "expected simple or jwt,",
		"--auth-token=jwt,sign-method=HS256":                          "priv-key is missing",
		"--max-learners=few":                                          "expected a number",
		"--proxy=on":                                                  "--proxy is not supported",
		"--discovery-token=a":                                         "must be set together",
		"--initial-cluster=a=http://127.0.0.1:0":                      `no member "default"`,
		"--initial-cluster=default=127.0.0.1:0":                       "expected http://HOST:PORT",
		"--initial-cluster-state=old":                                 "expected new or existing",
		"--initial-cluster-state=existing":                            "no other member",
		"--auto-compaction-retention=soon":                            "expected a number",
		"--peer-cert-allowed-cn=a":                                    "need TLS files",
		"--listen-peer-urls=http://127.0.0.1:0,https://127.0.0.1:0":   "both http and https",
		"--listen-client-urls=https://127.0.0.1:0":                    "needs a certificate",
		"--listen-client-urls=https://127.0.0.1:0 --client-cert-auth": "needs --trusted-ca-file",
		"--listen-client-urls=http://0.0.0.0:0 --client-cert-auth":    "cannot protect http://0.0.0.0:0",
		"--listen-peer-urls=http://0.0.0.0:0 --peer-client-cert-auth": "cannot protect http://0.0.0.0:0",
		"--initial-advertise-peer-urls=https://127.0.0.1:0":           "without TLS",
	} {
		dir := t.TempDir()
		code, out := output(t.Context(), strings.Fields("--listen-peer-urls http://127.0.0.1:0 --listen-client-urls http://127.0.0.1:0 --data-dir "+dir+" "+flags)...)
		require.Contains(t, out, want)
		require.Equal(t, 2, code)
		require.NoFileExists(t, filepath.Join(dir, "IDENTITY"), flags)
	}
}

func TestSourcesOfSettings(t *testing.T) {
	t.Setenv("ETCD_NAME", "variable")
	t.Setenv("ETCD_DATA_DIR", t.TempDir())
	t.Setenv("ETCD_NAIM", "misspelled")
	e, err := parseEtcd(strings.Fields("--name flag --experimental-watch-progress-notify-interval 5s --snapshot-count 5 --log-level error --auto-tls=false"))
	require.NoError(t, err)
	require.NoError(t, e.set.Parse([]string{"--cors=a", "--cors=b, c,b"}))
	require.Equal(t, []string{"b", "c"}, e.config.HTTP.Origins)
	command, log := newEtcd(), &strings.Builder{}
	command.SetErr(log)
	command.SetOut(io.Discard)
	_, err = e.openLog(command)
	require.NoError(t, err)
	require.NoError(t, e.complete(command))
	require.Equal(t, []any{"flag", os.Getenv("ETCD_DATA_DIR"), 5 * time.Second}, []any{e.config.Name, e.config.Node.Dir, e.config.Progress})
	require.True(t, e.config.TokensOnly, "without --client-cert-auth")
	for _, setting := range []string{"ETCD_NAME", "ETCD_NAIM", "--snapshot-count"} {
		require.Contains(t, log.String(), `"setting":"`+setting)
	}

	file := filepath.Join(t.TempDir(), "etcd.yml")
	t.Setenv("ETCD_CONFIG_FILE", file)
	text := "name: file\nwal-dir:\nwatch-progress-notify-interval: 2000000000\npeer-transport-security:\n  key-file: k\n  allowed-cn: [a, b]\n"
	require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
	e, err = parseEtcd(nil)
	require.NoError(t, err)
	require.Equal(t, []any{"file", "", 2 * time.Second, "k", []string{"a", "b"}}, []any{e.name, e.dataDir, e.config.Progress, e.peerTLS.Key, e.config.PeerNames.CommonNames})
	require.NoError(t, os.WriteFile(file, []byte("naim: a"), 0o600))
	_, err = parseEtcd(nil)
	require.ErrorContains(t, err, "naim")
}

func TestForceNewClusterWithAutomaticCertificates(t *testing.T) {
	ctx, dir := t.Context(), t.TempDir()
	a, b := strings.Replace(freeURL(t), "http", "https", 1), strings.Replace(freeURL(t), "http", "https", 1)
	first, stopFirst := startMember(t, fmt.Sprintf("--peer-auto-tls --name a --data-dir %s/a --initial-cluster a=%s --listen-peer-urls %[2]s", dir, a))
	_, err := first.Put(ctx, "key", "kept")
	require.NoError(t, err)
	_, err = first.MemberAddAsLearner(ctx, []string{b})
	require.NoError(t, err)
	flags := fmt.Sprintf("--peer-auto-tls --name b --data-dir %s/b --initial-cluster-state existing --initial-cluster a=%s,b=%s --listen-peer-urls %[3]s", dir, a, b)
	_, stop := startMember(t, flags)
	stop()
	stopFirst()

	// A crash between the new identity and the new log.
	folder, err := disk.OS(dir + "/b")
	require.NoError(t, err)
	identity, err := host.ReadIdentity(folder)
	require.NoError(t, err)
	require.NoError(t, forcing{Origin: identity.Origin}.write(folder))
	require.NoError(t, host.Adopt(host.Config{ID: identity.Node, Cluster: identity.Cluster, Folder: folder}))
	_, out := output(ctx, strings.Fields(flags+" --listen-client-urls http://127.0.0.1:0")...)
	require.Contains(t, out, "was interrupted")

	for i, start := range []struct {
		force   bool
		members int
	}{{true, 1}, {true, 2}, {false, 2}, {true, 1}} {
		conn, stop := startMember(t, fmt.Sprintf("%s --force-new-cluster=%t --max-request-bytes 33554432", flags, start.force))
		got, err := conn.Get(ctx, "key")
		require.NoError(t, err)
		require.Len(t, got.Kvs, 1)
		list, err := conn.MemberList(ctx)
		require.NoError(t, err)
		require.Len(t, list.Members, start.members, "start %d", i)
		if i == 0 {
			_, err = conn.MemberAddAsLearner(ctx, []string{a})
			require.NoError(t, err)
		}
		stop()
	}
}

// The flags are only evaluated: nothing listens at these addresses.
func TestAnHTTPPeerURLIsConsent(t *testing.T) {
	e, err := parseEtcd([]string{"--listen-peer-urls", "http://0.0.0.0:1", "--log-level", "debug"})
	require.NoError(t, err)
	require.NoError(t, e.completePeers())
	require.True(t, e.config.Node.Insecure)
	require.NoError(t, e.completeClients())
	require.Nil(t, e.config.HTTP.Debug, "debug logging opens no endpoint")
}

// zone is a resolver with an SRV record for each of its hosts.
type zone map[string][]string

func (z zone) LookupHost(_ context.Context, host string) ([]string, error) { return z[host], nil }

func (z zone) LookupSRV(_ context.Context, service, _, domain string) (_ string, records []*net.SRV, _ error) {
	for host := range z {
		if service == "etcd-server-ssl-blue" && domain == "test" {
			records = append(records, &net.SRV{Target: host + ".", Port: 1})
		}
	}
	return "", records, nil
}

func TestMembersFromDNSAgree(t *testing.T) {
	discover := func(name, address string) (replicated.Config, error) {
		e, err := parseEtcd(strings.Fields("--discovery-srv test --discovery-srv-name blue --name " + name + " --initial-advertise-peer-urls https://" + address))
		require.NoError(t, err)
		e.discovery.dns = zone{"a.test": {"127.0.0.1"}, "b.test": {"127.0.0.2"}, "c.test": nil}
		if err := e.discover(t.Context()); err != nil {
			return replicated.Config{}, err
		}
		return e.nodeConfig()
	}
	a, err := discover("first", "a.test:1")
	require.NoError(t, err)
	b, err := discover("second", "127.0.0.2:1")
	require.NoError(t, err)
	require.Len(t, a.Peers, 3)
	require.Equal(t, a.Peers, b.Peers)
	require.Equal(t, []string{"a.test:1", "b.test:1"}, []string{a.Peers[a.ID], a.Peers[b.ID]})
	_, err = discover("third", "a.test:2")
	require.ErrorContains(t, err, "0 SRV records")
}

func TestAPlainURLOnLoopbackMayStandBesideClientCertificates(t *testing.T) {
	urls := []string{"https://10.0.0.1:2379", "http://127.0.0.1:2379", "http://localhost:2379", "http://[::1]:2379", "unix://etcd.sock"}
	require.NoError(t, requireTLS("--client-cert-auth", urls))
}

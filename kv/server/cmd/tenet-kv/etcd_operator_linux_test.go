//go:build extended

package main

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	etcdtransport "go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/snapshot"
	"go.uber.org/zap"
)

// etcdProcess is a server that is started with etcd's flags.
type etcdProcess struct {
	*program
	name, dir          string
	clientURL, peerURL string
	// metrics is the address of the probes and metrics.
	metrics        string
	initialCluster string
	// listenURL is where the peer port listens, if a relay has peerURL.
	listenURL string
}

// planMembers describes a new cluster, and starts nothing.
func planMembers(t *testing.T, size int) (all []*etcdProcess) {
	for i := range size {
		m := &etcdProcess{
			name:      fmt.Sprint("m", i),
			dir:       filepath.Join(t.TempDir(), "data"),
			clientURL: "http://" + unusedAddress(t),
			peerURL:   "http://" + unusedAddress(t),
			metrics:   unusedAddress(t),
		}
		// Cleanups run in reverse order, so the process ends before its directory is removed.
		m.program = newProgram(t, m.name)
		all = append(all, m)
	}
	for _, m := range all {
		m.initialCluster = initialClusterOf(all...)
	}
	return all
}

func initialClusterOf(members ...*etcdProcess) string {
	var entries []string
	for _, m := range members {
		entries = append(entries, m.name+"="+m.peerURL)
	}
	return strings.Join(entries, ",")
}

// identity returns the flags that a server shares with "snapshot restore".
func (m *etcdProcess) identity() []string {
	return []string{
		"--name=" + m.name,
		"--data-dir=" + m.dir,
		"--initial-cluster=" + m.initialCluster,
		"--initial-advertise-peer-urls=" + m.peerURL,
	}
}

func (m *etcdProcess) launch(flags ...string) {
	args := append(m.identity(),
		"--listen-peer-urls="+cmp.Or(m.listenURL, m.peerURL),
		"--listen-client-urls="+m.clientURL,
		"--advertise-client-urls="+m.clientURL,
		"--listen-metrics-urls=http://"+m.metrics,
	)
	m.exec(append(args, flags...)...)
}

func (m *etcdProcess) awaitReady() {
	m.t.Helper()
	retryUntil(m.t, m.name+" is ready", func(ctx context.Context) error {
		require.True(m.t, m.running(), "%s has exited", m.name)
		_, err := fetchPage(ctx, m.metrics, "/readyz")
		return err
	})
}

func (m *etcdProcess) client() *clientv3.Client {
	return etcdClient(m.t, clientv3.Config{Endpoints: []string{m.clientURL}})
}

// startMembers returns a new cluster whose members are ready.
func startMembers(t *testing.T, size int, flags ...string) []*etcdProcess {
	all := planMembers(t, size)
	for _, m := range all {
		m.launch(flags...)
	}
	for _, m := range all {
		m.awaitReady()
	}
	return all
}

// loseMajority returns the survivor of three members. It has the key "a".
func loseMajority(t *testing.T) *etcdProcess {
	all := startMembers(t, 3)
	putKey(t, all[0].client(), "a")
	all[1].kill()
	all[2].kill()
	return all[0]
}

func TestASnapshotOfTheLastMemberCanBeRestored(t *testing.T) {
	t.Parallel()
	survivor := loseMajority(t)
	file := filepath.Join(t.TempDir(), "snapshot.db")
	ctx, cancel := context.WithTimeout(t.Context(), longestWait)
	defer cancel()
	_, err := snapshot.SaveWithVersion(ctx, zap.NewNop(), clientv3.Config{Endpoints: []string{survivor.clientURL}}, file)
	require.NoError(t, err)

	restored := planMembers(t, 1)[0]
	code, out := output(ctx, append([]string{"snapshot", "restore", file}, restored.identity()...)...)
	require.Zero(t, code, out)
	longer := fmt.Sprintf("--initial-cluster=%s=%s,other=http://127.0.0.1:1", restored.name, restored.peerURL)
	code, out = output(ctx, append(restored.identity(), longer)...)
	require.NotZero(t, code)
	require.Contains(t, out, "restore it again with the same --initial-cluster")
	restored.launch()
	restored.awaitReady()
	requireKey(t, restored.client(), "a")

	put, err := restored.client().Put(ctx, "b", "")
	require.NoError(t, err)
	require.Greater(t, put.Header.Revision, int64(1_000_000_000), "the lost members may have issued further revisions")
	require.LessOrEqual(t, len(fmt.Sprint(put.Header.Revision)), 14)
}

func TestForceNewClusterAfterTheLossOfAMajority(t *testing.T) {
	t.Parallel()
	survivor := loseMajority(t)
	survivor.kill()
	survivor.launch("--force-new-cluster")
	survivor.awaitReady()
	requireKey(t, survivor.client(), "a")
	putKey(t, survivor.client(), "b")
}

// The leader dies as soon as the third member lists itself as a voter.
func TestAMemberThatIsListedAsAVoterCounts(t *testing.T) {
	t.Parallel()
	const lenient = "--strict-reconfig-check=false" // so that the addition waits for no healthy period
	all := planMembers(t, 3)
	founders, third := all[:2], all[2]
	// Slow links prolong the promotion, so that a report that comes too early is seen.
	for _, m := range all {
		inner := unusedAddress(t)
		m.listenURL = "http://" + inner
		relaySlowly(t, strings.TrimPrefix(m.peerURL, "http://"), inner, 50*time.Millisecond)
	}
	for _, m := range founders {
		m.initialCluster = initialClusterOf(founders...)
		m.launch(lenient)
	}
	client := founders[0].client()
	putKey(t, client, "a")
	retryUntil(t, "the third member is added", func(ctx context.Context) error {
		_, err := client.MemberAdd(ctx, []string{third.peerURL})
		return err
	})
	status, err := client.Status(t.Context(), founders[0].clientURL)
	require.NoError(t, err)
	leader := founders[0]
	if status.Leader != status.Header.MemberId {
		leader = founders[1]
	}

	third.launch(lenient, "--initial-cluster-state=existing")
	retryUntil(t, "the third member listens", func(ctx context.Context) error {
		_, err := fetchPage(ctx, third.metrics, "/livez")
		return err
	})
	client = third.client()
	retryUntil(t, "it lists three voters", func(ctx context.Context) error {
		list, err := client.MemberList(ctx, clientv3.WithSerializable())
		if err != nil {
			return err
		}
		if len(list.Members) != 3 || slices.ContainsFunc(list.Members, (*pb.Member).GetIsLearner) {
			return fmt.Errorf("the members are %v", list.Members)
		}
		return nil
	})
	leader.kill()
	putKey(t, client, "b")
}

func TestSettingsThatEtcdStartsWith(t *testing.T) {
	t.Parallel()
	t.Run("requests of 32 MiB", func(t *testing.T) {
		m := startMembers(t, 1, "--max-request-bytes=33554432")[0]
		putKey(t, m.client(), "a")
	})

	t.Run("automatic peer certificates", func(t *testing.T) {
		m := planMembers(t, 1)[0]
		m.peerURL = "https://" + unusedAddress(t)
		m.initialCluster = initialClusterOf(m)
		m.launch("--peer-auto-tls")
		m.awaitReady()
		putKey(t, m.client(), "a")
	})

	t.Run("client certificates, and a plain peer port on loopback", func(t *testing.T) {
		cert, key := selfSigned(t, oneYear)
		m := planMembers(t, 1)[0]
		m.clientURL = "https://" + unusedAddress(t)
		m.launch("--client-cert-auth", "--cert-file="+cert, "--key-file="+key, "--trusted-ca-file="+cert)
		m.awaitReady()
		secure, err := etcdtransport.TLSInfo{CertFile: cert, KeyFile: key, TrustedCAFile: cert}.ClientConfig()
		require.NoError(t, err)
		putKey(t, etcdClient(t, clientv3.Config{Endpoints: []string{m.clientURL}, TLS: secure}), "a")
	})
}

func TestTheMetricsPortServesEtcdsDashboards(t *testing.T) {
	t.Parallel()
	m := startMembers(t, 3)[0]
	putKey(t, m.client(), "a")
	page, err := fetchPage(t.Context(), m.metrics, "/metrics")
	require.NoError(t, err)
	for _, name := range []string{
		"etcd_server_proposals_pending",
		"etcd_server_version",
		"etcd_network_client_grpc_received_bytes_total",
		"etcd_network_client_grpc_sent_bytes_total",
		"etcd_network_peer_received_bytes_total",
		"etcd_network_peer_sent_bytes_total",
		"etcd_debugging_mvcc_keys_total",
		"etcd_mvcc_put_total",
	} {
		require.Contains(t, page, "\n"+name)
	}
}

// fillStore puts values of 1 MiB until the store rejects one. Its limit is at most 8 MiB.
func fillStore(t *testing.T, client *clientv3.Client) {
	var err error
	for i := 0; i < 10 && err == nil; i++ {
		_, err = client.Put(t.Context(), fmt.Sprint("large/", i), strings.Repeat("x", 1<<20))
	}
	require.ErrorIs(t, err, rpctypes.ErrNoSpace)
}

func TestAPutBeyondTheQuotaKeepsTheHistory(t *testing.T) {
	t.Parallel()
	client := startMembers(t, 1, "--quota-backend-bytes=8000000")[0].client()
	first := putKey(t, client, "a")
	fillStore(t, client)
	_, err := client.Get(t.Context(), "a", clientv3.WithRev(first))
	require.NoError(t, err)
}

// kube-apiserver fills its caches with pages of 10,000 objects, whatever their size.
func TestAPageOfLargeObjectsIsServedByDefault(t *testing.T) {
	t.Parallel()
	const objects, perTxn = 10_000, 100
	client := startMembers(t, 1)[0].client()
	value := strings.Repeat("x", 10<<10)
	for first := 0; first < objects; first += perTxn {
		var puts []clientv3.Op
		for i := range perTxn {
			puts = append(puts, clientv3.OpPut(fmt.Sprint("pods/", first+i), value))
		}
		_, err := client.Txn(t.Context()).Then(puts...).Commit()
		require.NoError(t, err)
	}
	page, err := client.Get(t.Context(), "pods/", clientv3.WithPrefix(), clientv3.WithLimit(objects))
	require.NoError(t, err)
	received := len(page.Kvs) // Len would print 100 MB if it failed
	require.Equal(t, objects, received)
}

func TestIdleClientsLeaveFileDescriptorsForTheStore(t *testing.T) {
	t.Parallel()
	const limit = 512
	m := planMembers(t, 1)[0]
	m.env = []string{fmt.Sprint(maxFiles, "=", limit)}
	m.launch()
	m.awaitReady()
	client := m.client()
	putKey(t, client, "a")

	for range limit + 50 {
		conn, err := net.Dial("tcp", strings.TrimPrefix(m.clientURL, "http://"))
		require.NoError(t, err)
		t.Cleanup(func() { _ = conn.Close() })
		// The server may have refused the connection already.
		fmt.Fprint(conn, "GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n")
	}

	// This is more than a memtable holds, so the store has to create files.
	for range 40 {
		ctx, cancel := context.WithTimeout(t.Context(), longestWait)
		_, err := client.Put(ctx, "large", strings.Repeat("x", 1<<20))
		cancel()
		require.NoError(t, err)
	}
	require.NotContains(t, m.logged(), syscall.EMFILE.Error())
}

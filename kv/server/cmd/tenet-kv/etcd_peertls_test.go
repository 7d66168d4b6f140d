package main

import (
	"context"
	"crypto/x509"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	etcdtransport "go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/unblock"
	"github.com/tenet-go/tenet/replicated"
)

// founder is an initial member that restarts with the scheme of its choice.
type founder struct {
	t                       *testing.T
	flags, address, initial string
	scheme                  string
	client                  *clientv3.Client
	id                      uint64
	out                     lines
	stop                    func()
}

// planFounders describes a cluster with a member for each scheme.
func planFounders(t *testing.T, flags string, schemes ...string) (all []*founder) {
	var entries []string
	for i, scheme := range schemes {
		f := &founder{t: t, scheme: scheme, address: strings.TrimPrefix(freeURL(t), "http://")}
		f.flags = fmt.Sprintf("%s --name m%d --data-dir %s", flags, i, t.TempDir())
		entries = append(entries, fmt.Sprintf("m%d=%s", i, f.url()))
		all = append(all, f)
	}
	for _, f := range all {
		f.initial = strings.Join(entries, ",")
	}
	return all
}

// peerCertificate returns the flags for a certificate that is its own CA.
func peerCertificate(t *testing.T) string {
	files, err := etcdtransport.SelfCert(zap.NewNop(), t.TempDir(), []string{"127.0.0.1:1"}, 1, x509.ExtKeyUsageClientAuth)
	require.NoError(t, err)
	return fmt.Sprintf("--peer-cert-file %s --peer-trusted-ca-file %[1]s --peer-key-file %s", files.CertFile, files.KeyFile)
}

func (f *founder) url() string { return f.scheme + "://" + f.address }

func (f *founder) launch() {
	args := strings.Fields(fmt.Sprintf("%s --initial-cluster %s --listen-peer-urls %s --initial-advertise-peer-urls %[3]s "+
		"--election-timeout 300 --listen-client-urls http://127.0.0.1:0", f.flags, f.initial, f.url()))
	ctx, cancel := context.WithCancel(f.t.Context())
	out := make(lines, 1)
	done := make(chan struct{})
	go func() {
		defer close(done)
		defer close(out)
		run(ctx, args, nil, out, f.t.Output())
	}()
	f.out = out
	f.stop = func() {
		cancel()
		<-done
	}
	f.t.Cleanup(f.stop)
}

// await waits until the member has caught up with a majority.
func (f *founder) await() {
	var line string
	select {
	case line = <-f.out:
	case <-time.After(time.Minute):
	}
	_, endpoint, ready := strings.Cut(strings.TrimSpace(line), " at ")
	require.True(f.t, ready, "%s does not get ready", f.url())
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{endpoint}, Logger: zap.NewNop()})
	require.NoError(f.t, err)
	f.t.Cleanup(func() { _ = client.Close() })
	f.client = client
	f.retry(func(ctx context.Context) error {
		put, err := client.Put(ctx, "key", "value")
		if err == nil {
			f.id = put.Header.MemberId
		}
		return err
	})
}

// retry repeats a request, which may fail during an election.
func (f *founder) retry(request func(context.Context) error) {
	require.Eventually(f.t, func() bool { return request(f.t.Context()) == nil }, time.Minute, 50*time.Millisecond)
}

func startFounders(all ...*founder) {
	for _, f := range all {
		f.launch()
	}
	for _, f := range all {
		f.await()
	}
}

// update changes the member's scheme in the member list, and for its next start.
func (f *founder) update(through *founder, scheme string) {
	f.scheme = scheme
	f.retry(func(ctx context.Context) error {
		_, err := through.client.MemberUpdate(ctx, f.id, []string{f.url()})
		return err
	})
}

// move is etcd's procedure for one member.
func (f *founder) move(scheme string) {
	f.update(f, scheme)
	f.stop()
	startFounders(f)
	_, err := replicated.FetchStatus(f.t.Context(), f.address, replicated.ClientConfig{})
	require.Equal(f.t, scheme == "http", err == nil, "a plaintext request to %s: %v", f.url(), err)
}

func TestPeersMoveToTLSAndBack(t *testing.T) {
	for name, flags := range map[string]string{"files": peerCertificate(t), "automatic": "--peer-auto-tls"} {
		t.Run(name, func(t *testing.T) {
			all := planFounders(t, flags, "http", "http", "http")
			startFounders(all...)
			for _, scheme := range []string{"https", "http"} {
				for _, f := range all {
					f.move(scheme)
				}
			}
		})
	}
}

// The last member is down while the others move, and is updated before it returns.
func TestAMemberMissesTheMoveToTLS(t *testing.T) {
	all := planFounders(t, peerCertificate(t), "http", "http", "http")
	startFounders(all...)
	all[2].stop()
	all[0].move("https")
	all[1].move("https")
	all[2].update(all[0], "https")
	startFounders(all[2])
}

func TestAClusterWithBothSchemesRestarts(t *testing.T) {
	all := planFounders(t, peerCertificate(t)+" --in-memory", "http", "http")
	startFounders(all...)
	all[0].move("https")
	for _, f := range all {
		f.stop()
	}
	startFounders(all...)
}

// Releases up to 81f45b62 change the scheme only this way, without "member update".
func TestAllMembersChangeTheirSchemeAtOnce(t *testing.T) {
	for from, to := range map[string]string{"http": "https", "https": "http"} {
		t.Run(to, func(t *testing.T) {
			all := planFounders(t, peerCertificate(t), from, from)
			startFounders(all...)
			for _, f := range all {
				f.stop()
				f.scheme = to
				f.initial = strings.ReplaceAll(f.initial, from+"://", to+"://")
			}
			startFounders(all...)
		})
	}
}

// The last member is down while its peers return to http. The runbook has the remedy.
func TestAMemberMissesItsPeersReturnToHTTP(t *testing.T) {
	all := planFounders(t, peerCertificate(t), "https", "https", "https")
	startFounders(all...)
	last := all[2]
	_, dir, _ := strings.Cut(last.flags, "--data-dir ")
	require.Eventually(t, func() bool {
		_, err := os.Stat(filepath.Join(dir, "PEER-SCHEMES"))
		return err == nil
	}, time.Minute, 50*time.Millisecond)
	last.stop()
	all[0].move("http")
	all[1].move("http")

	folder, err := disk.OS(dir)
	require.NoError(t, err)
	require.NoError(t, unblock.Run(t.Context(), unblock.Config{Folder: folder, Confirm: func(string) error { return nil }}, "schemes"))
	last.initial = fmt.Sprintf("m0=%s,m1=%s,m2=%s", all[0].url(), all[1].url(), last.url())
	startFounders(last)
	last.stop()
	startFounders(last)
}

package monitor_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	benor "github.com/tenet-go/tenet/benor/group"
	counter "github.com/tenet-go/tenet/counter/group"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
	register "github.com/tenet-go/tenet/paxos/group"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/replicated/monitor"
	commit "github.com/tenet-go/tenet/twopc/paxoscommit/group"
)

// member is a host with a counter.
type member struct {
	*counter.Counter
	host *host.Host
	disk *disktest.Disk
}

func startThree(t *testing.T) (members []member) {
	network, peers := transporttest.NewLocal(1), map[machine.NodeID]string{1: "node1:1", 2: "node2:1", 3: "node3:1"}
	for id := machine.NodeID(1); id <= 3; id++ {
		disk := disktest.New(uint64(id))
		h, err := host.Open(host.Config{
			ID: id, Cluster: "c", Listen: peers[id], Peers: peers, SegmentBytes: 64 << 10, Folder: disk.Folder(), Network: network.Host(fmt.Sprint("node", id)),
		})
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, h.Close()) })
		c, err := counter.Start(h, counter.Config{ID: 9})
		require.NoError(t, err)
		members = append(members, member{c, h, disk})
	}
	return members
}

// stall leaves a write waiting for the disk, whose caller gives up after 1 s.
func (m member) stall(t *testing.T) {
	m.disk.Stall("*")
	t.Cleanup(m.disk.Resume)
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	require.ErrorIs(t, m.Add(ctx, 1), context.DeadlineExceeded)
}

// await polls an endpoint until it returns the code, and returns the body.
func await(t *testing.T, s monitor.Service, path string, code int) string {
	t.Helper()
	for deadline := time.Now().Add(30 * time.Second); ; time.Sleep(time.Second) {
		w, begun := httptest.NewRecorder(), time.Now()
		monitor.Handler(monitor.Of(s)).ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, path, http.NoBody))
		require.Less(t, time.Since(begun), time.Second)
		if w.Code == code {
			return w.Body.String()
		}
		require.True(t, begun.Before(deadline), "%s: %d %s", path, w.Code, w.Body)
	}
}

func TestReadinessNeedsAQuorum(t *testing.T) {
	all, err := quorum.Majority(1, 2, 3)
	require.NoError(t, err)
	for name, start := range map[string]func(*host.Host) (monitor.Service, error){
		"benor":  func(h *host.Host) (monitor.Service, error) { return benor.Start(h, benor.Config{}) },
		"commit": func(h *host.Host) (monitor.Service, error) { return commit.Start(h, commit.Config{}) },
		"register": func(h *host.Host) (monitor.Service, error) {
			r, err := register.Open[int](h, register.Config{Nodes: all})
			if err != nil {
				return nil, err
			}
			return r, r.Join(context.Background())
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				members := startThree(t)
				first, err := start(members[0].host)
				require.NoError(t, err)
				require.Contains(t, await(t, first, "/ready", 503), "no quorum")
				second, err := start(members[1].host)
				require.NoError(t, err)
				await(t, first, "/ready", 200)

				members[1].stall(t) // both peers stay connected, but node 3 does not run the service
				require.Contains(t, await(t, first, "/ready", 503), "no quorum")
				require.Contains(t, await(t, second, "/ready", 503), "disk")
				members[1].disk.Resume()
				await(t, first, "/ready", 200)

				require.NoError(t, members[1].host.Close())
				require.Contains(t, await(t, first, "/ready", 503), "no quorum")
				await(t, first, "/live", 200)
				await(t, second, "/live", 503)
			})
		})
	}
}

func TestProblemsAndMetricsOfAService(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		members := startThree(t)
		m := members[0]
		require.NoError(t, m.Add(t.Context(), 1))
		time.Sleep(10 * time.Second)
		require.Empty(t, await(t, m, "/problems", 200))
		require.NoError(t, members[2].host.Close())
		time.Sleep(10 * time.Second)
		require.Contains(t, await(t, m, "/problems", 200), "no connection to node 3")
		require.Contains(t, await(t, m, "/status", 200), `"ready": true`)

		m.stall(t)
		text := await(t, m, "/metrics", 200)
		for _, line := range []string{
			"tenet_node_problems 1", "tenet_requests_failed_total 1", `tenet_peer_connected{peer="2"} 1`, `tenet_peer_connected{peer="3"} 0`,
			`tenet_write_duration_seconds_bucket{le="0.512"} 1`, `tenet_write_duration_seconds_bucket{le="1.024"} 2`,
			"tenet_write_duration_seconds_count 2", "tenet_read_duration_seconds_count 0",
		} {
			require.Contains(t, text, "\n"+line+"\n")
		}
		require.NotContains(t, text, "raft")
	})
}

// certified is a service whose certificate ends at a given time.
type certified struct {
	monitor.Service
	end time.Time
}

func (c certified) Health(context.Context) host.Health { return host.Health{CertificateExpires: c.end} }
func (certified) Err() error                           { return nil }

func TestTheExpiryOfTheCertificateIsAMetric(t *testing.T) {
	const name = "\ntenet_certificate_expiry_timestamp_seconds "
	require.Contains(t, await(t, certified{end: time.Unix(1900000001, 0)}, "/metrics", 200), name+"1.900000001e+09\n")
	require.NotContains(t, await(t, certified{}, "/metrics", 200), name, "without TLS, an alert must not fire")
}

//go:build extended

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/replicated"
)

const (
	// shortageLasts is how long the disks stay full after their nodes have run out of room.
	shortageLasts = 20 * time.Second
	// settling is the time for announcements, a transfer of leadership and calls in flight.
	settling = callTimeout
	noSpace  = "no space left on device"
)

// fullDiskStory is three nodes with traffic, each on its own small file system.
type fullDiskStory struct {
	t       *testing.T
	library bool
	// nodes and clients have a fourth element, for the node that joins at the end.
	nodes   []*namedProcess
	clients []storeClient
	volumes []volume
	traffic *traffic
}

// Run it with -v for the figures of docs/etcd/storage.md. Without TENET_FULL, only one of
// the eight cases runs.
func TestRealDisksFillAndAreFreed(t *testing.T) {
	for _, kind := range []string{"ext4", "xfs"} {
		for _, program := range []string{"tenet-kv", "StartKV"} {
			for _, disks := range []string{"all", "leader"} {
				t.Run(kind+"/"+program+"/"+disks, func(t *testing.T) {
					if kind != "ext4" || program != "tenet-kv" || disks != "all" {
						sample.Deep(t)
					}
					if !mayMount(t) {
						return
					}
					s := startFullDiskStory(t, kind, program == "StartKV")
					if disks == "all" {
						s.fillAll()
					} else {
						s.fillLeader()
					}
					s.finish()
				})
			}
		}
	}
}

func startFullDiskStory(t *testing.T, kind string, library bool) *fullDiskStory {
	s := &fullDiskStory{t: t, library: library}
	for range 3 {
		s.volumes = append(s.volumes, newVolume(t, kind))
	}
	s.nodes = planNamed(t, 3, 4)
	for i, n := range s.nodes {
		if i < len(s.volumes) {
			n.dir = filepath.Join(s.volumes[i].dir, "node")
		}
		if library {
			n.env = []string{asLibrary + "=1"}
			s.clients = append(s.clients, libraryClient(n.clients))
		} else {
			s.clients = append(s.clients, etcdStoreClient{n.client()})
		}
	}
	supervise(t, s.nodes[:3]...)
	s.traffic = startTraffic(t, s.clients[:3])
	retryUntil(t, "the nodes have some data", func(context.Context) error {
		if len(s.traffic.since(time.Time{})) < 1000 { // about 30 MB
			return errors.New("too few writes")
		}
		return nil
	})
	return s
}

func (s *fullDiskStory) fillAll() {
	t := s.t
	requireLease := s.holdLease()
	filled := time.Now()
	var frees []func()
	for _, v := range s.volumes {
		frees = append(frees, v.fill())
	}
	retryUntil(t, "a write is refused", func(context.Context) error {
		attempts := s.traffic.since(filled)
		if !slices.ContainsFunc(attempts, func(a attempt) bool { return errors.Is(a.err, errRefused) }) {
			return errors.New(summarize(attempts))
		}
		return nil
	})
	t.Logf("the first refusal came %v after the disks had filled", time.Since(filled).Round(time.Millisecond))

	settled := time.Now().Add(settling)
	// A node that recycles its own files may get by. Two that do not are enough to stop writes.
	s.watch(s.nodes[:3], 2, s.clients[:3])
	t.Logf("writes since the disks have filled: %s", summarize(s.traffic.since(filled)))
	attempts := s.traffic.since(settled)
	t.Logf("writes after %v of refusals: %s", settling, summarize(attempts))
	require.NotEmpty(t, attempts)
	for _, a := range attempts {
		// A node may find some room, by recycling its own files.
		require.True(t, a.err == nil || errors.Is(a.err, errRefused), "a write is refused, and not left in doubt: %v", a.err)
	}

	s.requireUnhealthy()

	// One follower is stopped and the other is killed, and both start on their full disks.
	// Then the same follows with their roles swapped, and again.
	leader := s.leader()
	const stop, kill = syscall.SIGTERM, syscall.SIGKILL
	for i, signal := range []syscall.Signal{stop, kill, kill, stop, stop, kill} {
		follower := (leader + 1 + i%2) % 3
		began := time.Now()
		s.nodes[follower].end(signal)
		s.nodes[follower].launch()
		retryUntil(t, "the restarted node serves reads", func(ctx context.Context) error {
			require.True(t, s.nodes[follower].running(), "it has exited")
			_, err := s.clients[follower].checksums(ctx, bucket(0)+"0-1024")
			if isBehind(err) {
				t.Log(err)
				return nil
			}
			return err
		})
		t.Logf("a node served reads %v after it was %v", time.Since(began).Round(time.Millisecond), signal)
	}

	s.free(frees...)
	requireLease()
}

func (s *fullDiskStory) fillLeader() {
	t := s.t
	full := s.leader()
	filled := time.Now()
	free := s.volumes[full].fill()
	retryUntil(t, "another node leads", func(context.Context) error {
		if s.leader() == full {
			return errors.New(summarize(s.traffic.since(filled)))
		}
		return nil
	})
	t.Logf("another node led %v after the disk had filled", time.Since(filled).Round(time.Millisecond))

	others := slices.Delete(slices.Clone(s.clients[:3]), full, full+1)
	s.watch(s.nodes[full:full+1], 1, others)
	attempts := s.traffic.since(filled)
	t.Logf("writes since the disk has filled: %s", summarize(attempts))
	for _, a := range attempts {
		require.NoError(t, a.err, "a write through node %d, while node %d is full", a.node, full)
	}
	s.free(free)
}

// watch checks during the whole shortage that at least atLeast of the full nodes report it
// with its remedy, and that reads succeed.
func (s *fullDiskStory) watch(full []*namedProcess, atLeast int, reading []storeClient) {
	t := s.t
	var reports []string
	var slowest time.Duration
	for end := time.Now().Add(shortageLasts); time.Now().Before(end); time.Sleep(200 * time.Millisecond) {
		reports = nil
		for _, n := range full {
			if page := s.problems(n); strings.Contains(page, noSpace) && strings.Contains(page, "free space") {
				reports = append(reports, page)
			}
		}
		require.GreaterOrEqual(t, len(reports), atLeast, reports)
		served := 0
		for i, client := range reading {
			ctx, cancel := context.WithTimeout(t.Context(), callTimeout)
			began := time.Now()
			sums, err := client.checksums(ctx, bucket(0)+"0-1024")
			cancel()
			slowest = max(slowest, time.Since(began))
			if isBehind(err) {
				continue
			}
			require.NoError(t, err, "a read at client %d", i)
			require.NotEmpty(t, sums)
			served++
		}
		require.GreaterOrEqual(t, served, 2, "a majority serves reads")
	}
	t.Logf("the slowest read took %v, and the last reports were:\n%s", slowest.Round(time.Millisecond), strings.Join(reports, "\n"))
}

// isBehind reports whether a read has failed because its node ran out of room much earlier
// than the majority.
func isBehind(err error) bool {
	return err != nil && strings.Contains(err.Error(), "this member is behind")
}

// free ends the shortage, and waits until writes succeed and the reports have ended.
func (s *fullDiskStory) free(frees ...func()) {
	t := s.t
	for _, free := range frees {
		free()
	}
	freed := time.Now()
	t.Logf("writes succeeded through all nodes %v after space was freed", s.traffic.awaitSuccess(t, freed, 3).Round(time.Millisecond))
	s.awaitNoProblem(s.nodes[:3])
	t.Logf("the reports ended after %v; writes meanwhile: %s", time.Since(freed).Round(time.Millisecond), summarize(s.traffic.since(freed)))
}

// finish restarts a node and adds one, and checks the state of all.
func (s *fullDiskStory) finish() {
	t := s.t
	s.traffic.stop()
	for _, n := range s.nodes[:3] {
		require.True(t, n.running(), "%s has exited", n.name)
	}
	s.nodes[s.leader()].kill()
	supervise(t, s.nodes...)
	s.traffic.requireOutcomes(t, s.clients)
	s.awaitNoProblem(s.nodes)
	if s.library {
		return
	}
	alarms, err := s.nodes[0].client().AlarmList(t.Context())
	require.NoError(t, err)
	require.Empty(t, alarms.Alarms)
	for _, n := range s.nodes {
		_, err := fetchPage(t.Context(), n.clients, "/health")
		require.NoError(t, err)
	}
}

// requireUnhealthy checks that etcd's tools see the shortage of tenet-kv, and that neither
// an alarm nor a liveness probe does.
func (s *fullDiskStory) requireUnhealthy() {
	if s.library {
		return
	}
	t := s.t
	var unhealthy int
	for _, n := range s.nodes[:3] {
		for _, path := range []string{"/livez", "/health?exclude=NOSPACE&serializable=true"} {
			_, err := fetchPage(t.Context(), n.clients, path)
			require.NoError(t, err)
		}
		page, _ := fetchPage(t.Context(), n.clients, "/health") // its status is 503
		status, err := n.client().Status(t.Context(), n.clients)
		require.NoError(t, err)
		if strings.Contains(page, noSpace) && strings.Contains(fmt.Sprint(status.Errors), noSpace) {
			unhealthy++
		}
		require.NotContains(t, page, "ALARM")
	}
	require.NotZero(t, unhealthy)
}

// holdLease keeps renewing a lease of tenet-kv that is shorter than the shortage. The
// result checks that the lease still exists.
func (s *fullDiskStory) holdLease() (requireLease func()) {
	if s.library {
		return func() {}
	}
	t := s.t
	client := etcdClient(t, clientv3.Config{Endpoints: []string{s.nodes[s.leader()].clients}})
	lease, err := client.Grant(t.Context(), int64(shortageLasts.Seconds()/2))
	require.NoError(t, err)
	renew := func(ctx context.Context) error {
		_, err := client.KeepAliveOnce(ctx, lease.ID)
		return err
	}
	go func() {
		for ; t.Context().Err() == nil; time.Sleep(time.Second) {
			_ = renew(t.Context()) // it fails during the shortage
		}
	}()
	return func() { retryUntil(t, "the lease is renewed", renew) }
}

func (s *fullDiskStory) problems(n *namedProcess) string {
	ctx, cancel := context.WithTimeout(s.t.Context(), callTimeout)
	defer cancel()
	page, err := fetchPage(ctx, n.monitor, "/problems")
	if page == "" {
		require.NoError(s.t, err, n.name)
	}
	return page
}

func (s *fullDiskStory) awaitNoProblem(nodes []*namedProcess) {
	for _, n := range nodes {
		retryUntil(s.t, n.name+" reports no problem", func(ctx context.Context) error {
			page, err := fetchPage(ctx, n.monitor, "/problems")
			if text := strings.TrimSpace(page); err == nil && text != "" {
				return errors.New(page)
			}
			return err
		})
	}
}

// leader returns the index of a founder that leads.
func (s *fullDiskStory) leader() (index int) {
	retryUntil(s.t, "a node leads", func(ctx context.Context) error {
		for i, n := range s.nodes[:3] {
			page, err := fetchPage(ctx, n.monitor, "/status")
			if err != nil {
				return err
			}
			var status replicated.Status
			if err := json.Unmarshal([]byte(page), &status); err != nil {
				return fmt.Errorf("%s: %w", page, err)
			}
			if status.Leader == status.ID {
				index = i
				return nil
			}
		}
		return errors.New("none does")
	})
	return index
}

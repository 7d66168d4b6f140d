package faults

import (
	"context"
	"crypto/rand"
	"flag"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/tenet-go/tenet/faulttest"
	"github.com/tenet-go/tenet/internal/check/proctree"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

var soak = flag.Duration("soak", 0, "with -servers, run TestSoak for about this long, such as 1h")

const (
	// Each client starts an operation at each multiple of pace, so 100 per second in all.
	soakClients, pace = 6, 60 * time.Millisecond
	// A fault lasts 5 to 10 s. With the recovery and the calm that follows, that makes a round.
	soakOutage, calm, round = 10 * time.Second, 12 * time.Second, 20 * time.Second
	// Each write also replaces one of the filler values. At 800 KB/s, the log and the
	// database go through many cycles in an hour, while the live data stay at 16 MB.
	fillerKeys, maxFiller = 1000, 32 << 10

	// killSome is faulttest.Kill, except that it lets member 1 grow old. See killer.
	killSome faulttest.Fault = "kill some"
)

// TestSoak runs three members under faults for a long time. It checks the history,
// and that their resources do not grow.
func TestSoak(t *testing.T) {
	if *soak == 0 {
		t.Skip("pass -servers -soak 1h")
	}
	needServers(t)
	kinds := []faulttest.Fault{killSome, faulttest.Pause, faulttest.Partition}
	repeats := max(1, int(*soak/round)/len(kinds))
	faults := slices.Repeat(kinds, repeats)
	operations := len(faults) * int(calm/pace) * soakClients

	monitor := newMonitor()
	report, err := faulttest.RunWith(t.Context(), faulttest.Config{
		Nodes: 3,
		Command: func(n *faulttest.Node) []string {
			return slices.Concat([]string{"tenet-kv", "--auto-compaction-retention", "1m"}, etcd(n)[1:])
		},
		Workload: pacedRegister(t), Clients: soakClients, Operations: operations,
		Faults: faults, Outage: soakOutage, Seed: *seed,
	}, faulttest.Options{
		Setup:        monitor.start,
		CustomFaults: map[faulttest.Fault]faulttest.Injector{killSome: killer(t, repeats/5)},
	})
	monitor.stop()
	if err != nil {
		t.Error(err) // the other verdicts of so long a run are still of use
	}
	t.Log(report)

	// The rest of the run only reads the keys back.
	injected := report.Faults()
	require.Len(t, injected, len(faults))
	last := injected[len(injected)-1]
	length := last.Start + last.Length + calm
	table, err := monitor.usage.Check(length)
	t.Log("\n" + table)
	if err != nil {
		t.Error(err)
	}

	// A fault always interrupts up to one call of each client, by its end alone.
	effective := 0
	for _, f := range injected {
		if f.Called-f.Succeeded > soakClients {
			effective++
		}
	}
	offered := int(length/pace) * soakClients
	t.Logf("%v: %d of %d faults made operations fail", length.Round(time.Second), effective, len(faults))
	assert.GreaterOrEqual(t, 2*effective, len(faults), "half of the faults must have an effect")
	assert.GreaterOrEqual(t, 2*report.OK, offered, "half of the offered load must succeed")
}

// killer kills its target, unless that is member 1: a process that is restarted
// cannot show a leak. In its place, it kills the two others. Only the first early
// calls may kill all three.
func killer(t *testing.T, early int) faulttest.Injector {
	calls := 0
	return func(_ context.Context, n *faulttest.Node) (func(context.Context) error, error) {
		calls++
		victims := []*faulttest.Node{n}
		switch {
		case n.ID == 1 && calls <= early:
			victims = n.Cluster
		case n.ID == 1:
			victims = n.Cluster[1:]
		}
		var ids []int
		var restarts []func()
		for _, victim := range victims {
			ids = append(ids, victim.ID)
			restarts = append(restarts, victim.Kill())
		}
		t.Log("killed the members", ids)
		return func(context.Context) error {
			for _, restart := range restarts {
				restart()
			}
			return nil
		}, nil
	}
}

// pacedRegister is faulttest.Register at a fixed rate. A client waits before its
// call is recorded, because a longer call would hide stale reads. All clients wake
// together, so that their calls overlap.
func pacedRegister(t *testing.T) faulttest.Workload {
	register, err := model.New("register", model.Options{Init: history.Int(0), HasInit: true})
	require.NoError(t, err)
	start := time.Now()
	paced := func(f string, key int, value history.Value) faulttest.Call {
		time.Sleep(pace - time.Since(start)%pace)
		return faulttest.Call{F: f, Key: history.Int(int64(key)), Value: value}
	}
	return faulttest.Custom(register, "", faulttest.Inputs[faulttest.Call]{
		Write: func(d faulttest.Draw) faulttest.Call { return paced("write", d.Key, history.Int(int64(d.Unique))) },
		Read:  func(d faulttest.Draw) faulttest.Call { return paced("read", d.Key, history.Nil) },
	}, connectSoak)
}

type soakClient struct{ etcdClient }

// connectSoak also opens a watch, which the member must free when the client leaves.
// Clients reconnect after each error.
func connectSoak(ctx context.Context, n *faulttest.Node) (soakClient, error) {
	c, err := connectEtcd(ctx, n)
	if err != nil {
		return soakClient{}, err
	}
	go func() {
		for range c.Watch(c.Ctx(), "filler/99", clientv3.WithPrefix()) {
			continue // the events are not checked
		}
	}()
	return soakClient{c}, nil
}

func (c soakClient) Do(ctx context.Context, call faulttest.Call) (history.Value, error) {
	key, _ := call.Key.Int()
	if call.F == "read" {
		value, err := c.Read(ctx, int(key))
		return history.Int(int64(value)), err
	}
	value, _ := call.Value.Int()
	// A prime scatters the sizes. Random bytes cannot be compressed.
	filler := make([]byte, value*7919%maxFiller)
	_, _ = rand.Read(filler) // it never fails
	_, err := c.Txn(ctx).Then(
		clientv3.OpPut(fmt.Sprint(key), fmt.Sprint(value)),
		// Reading the previous value fills the block cache.
		clientv3.OpPut(fmt.Sprint("filler/", value%fillerKeys), string(filler), clientv3.WithPrevKV()),
	).Commit()
	return call.Value, err
}

// A monitor samples the process of member 1, and the data directories of all members.
type monitor struct {
	usage   proctree.Usage
	stopped chan struct{}
	running sync.WaitGroup
}

func newMonitor() *monitor {
	resources := []string{"RSS MiB", "descriptors", "goroutines", "disk 1 MiB", "disk 2 MiB", "disk 3 MiB"}
	return &monitor{usage: proctree.Usage{Resources: resources}, stopped: make(chan struct{})}
}

func (m *monitor) start(_ context.Context, cluster []*faulttest.Node) error {
	start := time.Now()
	m.running.Go(func() {
		for {
			select {
			case <-m.stopped:
				return
			case <-time.After(time.Second):
			}
			metrics, err := scrape(cluster[0])
			if err != nil {
				continue // the member is paused or down
			}
			values := []float64{metrics["process_resident_memory_bytes"] / (1 << 20), metrics["process_open_fds"], metrics["go_goroutines"]}
			for _, n := range cluster {
				values = append(values, proctree.DiskMiB(filepath.Join(n.Dir, "data")))
			}
			m.usage.Add(time.Since(start), values...)
		}
	})
	return nil
}

func (m *monitor) stop() {
	close(m.stopped)
	m.running.Wait()
}

// scrape returns a member's metrics by name.
func scrape(n *faulttest.Node) (map[string]float64, error) {
	client := http.Client{Timeout: time.Second}
	response, err := client.Get(local + n.Port("client") + "/metrics")
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		return nil, err
	}
	metrics := map[string]float64{}
	for line := range strings.Lines(string(text)) {
		name, number, _ := strings.Cut(strings.TrimSpace(line), " ")
		if value, err := strconv.ParseFloat(number, 64); err == nil {
			metrics[name] = value
		}
	}
	return metrics, nil
}

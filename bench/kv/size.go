package main

import (
	"cmp"
	"context"
	"crypto/rand"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/tenet-go/tenet/bench/internal/drive"
	"github.com/tenet-go/tenet/internal/loopback"
)

var (
	size      = flag.Float64("size", 0, "instead of the loads, put this many `GB` into one server, and print its memory, disk usage and restart time")
	valueSize = flag.Uint("value", 10_000, "`bytes` of each value with -size")
	keySize   = flag.Uint("key", minKeySize, "`bytes` of each key with -size")
	batchSize = flag.Uint("batch", 1, "`number` of puts in each request with -size, up to 128")
	stores    = flag.String("stores", "pebble,memory,etcd", "the `stores` to measure with -size")
)

// compareSizes fills a single server of each store with random values under
// keys in scattered order, reads all of them, kills the server and restarts it.
func compareSizes(ctx context.Context, dir string) error {
	if *keySize < minKeySize {
		return fmt.Errorf("-key is %d, expected at least %d", *keySize, minKeySize)
	}
	if *batchSize < 1 || *batchSize > 128 {
		return fmt.Errorf("-batch is %d, expected 1 to 128", *batchSize)
	}
	free, err := loopback.Addresses(2)
	if err != nil {
		return err
	}
	peer, endpoint, keys := free[0], free[1], int(*size*1e9)/int(max(*valueSize, 1))
	quota := 2*keys*int(*keySize+*valueSize+300) + 1<<30
	ours := append([]string{filepath.Join(cmp.Or(*programs, dir), tenet), "serve", "--dir=data", "--listen", peer, "--client-listen", endpoint, "--memory", strconv.Itoa(quota >> 20)}, strings.Fields(*serve)...)
	commands := map[string][]string{
		"pebble": ours,
		"memory": append(ours[:len(ours):len(ours)], "--in-memory"),
		"etcd": {
			filepath.Join(cmp.Or(*programs, dir), etcd), "--data-dir=data", "--log-level=error", "--quota-backend-bytes", strconv.Itoa(quota), "--initial-cluster=default=http://" + peer,
			"--listen-peer-urls=http://" + peer, "--initial-advertise-peer-urls=http://" + peer, "--listen-client-urls=http://" + endpoint, "--advertise-client-urls=http://" + endpoint,
		},
	}
	header := "| store | GB | put, MB/s | list, MB/s | peak RSS, MiB | on disk, GB | restart, s | peak RSS of the restart, MiB |\n|---|--:|--:|--:|--:|--:|--:|--:|"
	if *ranges {
		header = rangesHeader
	}
	fmt.Println(header)
	for name := range strings.SplitSeq(*stores, ",") {
		if commands[name] == nil {
			return fmt.Errorf("-stores has %q, expected pebble, memory or etcd", name)
		}
		c := &cluster{endpoints: []string{endpoint}, commands: [][]string{commands[name]}, dir: dir}
		err := measureSize(ctx, c, name, keys)
		if c.close(); err == nil {
			err = os.RemoveAll(filepath.Join(dir, "data"))
		}
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

func measureSize(ctx context.Context, c *cluster, name string, keys int) error {
	conn, _, err := serveAlone(ctx, c)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	began, bytes := time.Now(), float64(keys)*float64(*valueSize)
	if err := putScattered(ctx, conn, name, keys); err != nil {
		return err
	}
	put := time.Since(began)
	if *ranges {
		return measureRanges(ctx, c, conn, name)
	}
	if err := list(ctx, conn, keys); err != nil {
		return err
	}
	listed, peak, disk := time.Since(began)-put, c.peak(), diskUsage(filepath.Join(c.dir, "data"))
	c.kill(0)
	again, restart, err := serveAlone(ctx, c)
	if err != nil {
		return err
	}
	defer func() { _ = again.Close() }()
	after := c.peak()
	if got, err := again.Get(ctx, "fill/", clientv3.WithPrefix(), clientv3.WithCountOnly()); err != nil {
		return err
	} else if got.Count != int64(keys) {
		return fmt.Errorf("%d keys after the restart, expected %d", got.Count, keys)
	}
	fmt.Printf("| %s | %.2f | %.0f | %.0f | %d | %.2f | %.1f | %d |\n",
		name, bytes/1e9, bytes/1e6/put.Seconds(), bytes/1e6/listed.Seconds(), peak>>20, float64(disk)/1e9, restart.Seconds(), after>>20)
	return nil
}

// minKeySize is the size of "fill/" and a number.
const minKeySize = 21

// scatteredKey returns the key with a number. Neighboring keys share only a few bytes
// after "fill/", which is the worst case for the index.
func scatteredKey(i int) string {
	return fmt.Sprintf("fill/%016x", uint64(i)*0x9e3779b97f4a7c15) + strings.Repeat("k", int(*keySize)-minKeySize)
}

// putScattered puts random values under so many keys.
func putScattered(ctx context.Context, conn *clientv3.Client, name string, keys int) error {
	var retries atomic.Int64
	batch := int(*batchSize)
	requests := (keys + batch - 1) / batch
	err := drive.Share(fillClients, requests, func(_, request int) error {
		first := request * batch
		if request%(requests/10+1) == 0 {
			fmt.Fprintf(os.Stderr, "%s: %d of %d keys\n", name, first, keys)
		}
		var puts []clientv3.Op
		for i := first; i < min(first+batch, keys); i++ {
			value := make([]byte, *valueSize)
			rand.Read(value)
			puts = append(puts, clientv3.OpPut(scatteredKey(i), string(value)))
		}
		op := puts[0]
		if len(puts) > 1 {
			op = clientv3.OpTxn(nil, puts, nil)
		}
		for failed := 0; ; failed++ { // a server rejects puts while its disk is behind
			_, err := conn.Do(ctx, op)
			if err == nil || failed == 100 || ctx.Err() != nil {
				return err
			}
			retries.Add(1)
			time.Sleep(100 * time.Millisecond)
		}
	})
	fmt.Fprintf(os.Stderr, "%s: %d requests were retried\n", name, retries.Load())
	return err
}

// list reads all keys in pages of 500 at one revision, as Kubernetes does.
func list(ctx context.Context, conn *clientv3.Client, keys int) error {
	for from, revision := "fill/", int64(0); keys > 0; {
		page, err := conn.Get(ctx, from, clientv3.WithRange("fill0"), clientv3.WithLimit(500), clientv3.WithRev(revision))
		if err != nil {
			return err
		} else if page.Count != int64(keys) {
			return fmt.Errorf("%d keys from %s on, expected %d", page.Count, from, keys)
		}
		from, revision, keys = string(page.Kvs[len(page.Kvs)-1].Key)+"\x00", page.Header.Revision, keys-len(page.Kvs)
	}
	return nil
}

// serveAlone starts the server, and returns the time until a linearizable read
// and a put have succeeded.
func serveAlone(ctx context.Context, c *cluster) (*clientv3.Client, time.Duration, error) {
	began := time.Now()
	if err := c.start(ctx, 0); err != nil {
		return nil, 0, err
	}
	for {
		ready, err := leads(ctx, c.endpoints[0])
		if ready {
			break
		} else if ctx.Err() != nil || time.Since(began) > 10*time.Minute {
			return nil, 0, fmt.Errorf("%s does not serve: %w", strings.Join(c.commands[0], " "), err)
		}
	}
	conn, err := dial(c.endpoints[0])
	if err == nil {
		_, err = conn.Put(ctx, "a", "")
	}
	return conn, time.Since(began), err
}

// peak returns the highest RSS that a running server has had, in bytes, or 0 where
// there is no /proc.
func (c *cluster) peak() int64 { return max(c.earlierPeak, c.recentPeak()) }

// resetPeak makes recentPeak start again from the current RSS.
func (c *cluster) resetPeak() {
	c.earlierPeak = c.peak()
	for _, command := range c.running[:len(c.commands)] {
		// See proc_pid_clear_refs(5). If it fails, the peak includes earlier loads.
		_ = os.WriteFile(fmt.Sprintf("/proc/%d/clear_refs", command.Process.Pid), []byte("5"), 0)
	}
}

// recentPeak is peak for the time since resetPeak.
func (c *cluster) recentPeak() (bytes int64) {
	for _, command := range c.running[:len(c.commands)] {
		text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", command.Process.Pid))
		_, rest, _ := strings.Cut(string(text), "VmHWM:")
		var kib int64
		_, _ = fmt.Sscan(rest, &kib)
		bytes = max(bytes, kib<<10)
	}
	return bytes
}

// diskUsage skips the files that disappear while it counts.
func diskUsage(dir string) (bytes int64) {
	_ = filepath.Walk(dir, func(_ string, info fs.FileInfo, err error) error {
		if err == nil {
			bytes += info.Size()
		}
		return nil
	})
	return bytes
}

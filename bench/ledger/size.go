package main

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	bolt "go.etcd.io/bbolt"

	"github.com/tenet-go/tenet/bench/internal/drive"
	"github.com/tenet-go/tenet/internal/loopback"
	"github.com/tenet-go/tenet/replicated"
)

// process is one node of the program examples/ledger/cmd/ledger.
type process struct {
	*exec.Cmd
	args          []string
	address, http string
	peak          int // KiB, over all its starts
}

func (p *process) start() error {
	p.Cmd = exec.Command(p.args[0], p.args[1:]...)
	p.Stderr = os.Stderr
	return p.Start()
}

// kill records the peak RSS, and kills the process.
func (p *process) kill() error {
	if p.Cmd == nil || p.Process == nil || p.ProcessState != nil {
		return nil
	}
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.Process.Pid))
	_, rest, _ := strings.Cut(string(status), "VmHWM:")
	var peak int
	_, missing := fmt.Sscan(rest, &peak)
	p.peak = max(p.peak, peak)
	err = errors.Join(err, missing, p.Process.Kill())
	_ = p.Wait() // it reports the signal
	return err
}

// serves waits until the process has served a linearizable read.
func (p *process) serves(ctx context.Context) error {
	for {
		if r, err := http.Get("http://" + p.http + "/accounts/" + account(0)); err == nil && r.Body.Close() == nil && r.StatusCode == http.StatusOK {
			return nil
		}
		if status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", p.Process.Pid)); !strings.Contains(string(status), "VmHWM:") {
			return errors.New("a node has exited: see its log above")
		}
		if err := drive.Sleep(ctx, 10*time.Millisecond); err != nil {
			return err
		}
	}
}

// restart returns the time from a start after kill -9 to the first response.
func (p *process) restart(ctx context.Context) (time.Duration, error) {
	if err := p.kill(); err != nil {
		return 0, err
	}
	begin := time.Now()
	err := p.start()
	if err == nil {
		err = p.serves(ctx)
	}
	return time.Since(begin), err
}

// prefill writes random journal entries, whose keys precede all log indexes.
func prefill(ctx context.Context, path string, bytes int64) error {
	db, err := bolt.Open(path, 0o600, &bolt.Options{NoSync: true})
	if err != nil {
		return err
	}
	const entry = 32<<10 - 128
	random, buffer := rand.NewChaCha8([32]byte{}), make([]byte, 512*entry)
	for n := int64(0); n*entry < bytes && err == nil; {
		_, _ = random.Read(buffer) // it never fails
		err = errors.Join(ctx.Err(), db.Update(func(tx *bolt.Tx) error {
			journal, err := tx.CreateBucketIfNotExists([]byte("journal"))
			for rest := buffer; len(rest) > 0 && err == nil; rest, n = rest[entry:], n+1 {
				err = journal.Put(binary.BigEndian.AppendUint64(make([]byte, 8), uint64(n)), rest[:entry])
			}
			return err
		}))
	}
	return errors.Join(err, db.Sync(), db.Close())
}

// size prints memory, restart time and latency with a large state. Node 1 has
// the state, node 3 is a witness, and node 2 catches up under load.
func size(ctx context.Context, out io.Writer, dir string, bytes int64, d time.Duration) (err error) {
	program := filepath.Join(dir, "ledger")
	if text, err := exec.CommandContext(ctx, "go", "build", "-o", program, "github.com/tenet-go/tenet/examples/ledger/cmd/ledger").CombinedOutput(); err != nil {
		return fmt.Errorf("build the ledger (run this command in the directory bench): %w: %s", err, text)
	}
	free, err := loopback.Addresses(6)
	if err != nil {
		return err
	}
	var nodes []*process
	for i := range 3 {
		p, data := &process{address: free[i], http: free[3+i]}, filepath.Join(dir, fmt.Sprint(i+1))
		peers := replicated.Peers{1: free[0]}
		p.args = []string{program, "-id", fmt.Sprint(i + 1), "-dir", data, "-db", data + ".db", "-http", p.http, "-peers", peers.String()}
		if i > 0 {
			p.args[len(p.args)-1] += fmt.Sprintf(",%d=%s", i+1, p.address)
			p.args = append(p.args, "-join")
		}
		nodes = append(nodes, p)
		defer func() { err = errors.Join(err, p.kill()) }() //nolint:gocritic // all run until the end
	}
	leader, follower, witness := nodes[0], nodes[1], nodes[2]
	var client *replicated.Client
	defer func() {
		if client != nil {
			err = errors.Join(err, client.Close())
		}
	}()
	var usual, catching result
	var restarts [2]time.Duration
	for _, step := range []struct {
		name string
		run  func() error
	}{
		{"write the state", func() error { return prefill(ctx, filepath.Join(dir, "1.db"), bytes) }},
		{"start node 1", leader.start},
		{"wait for node 1", func() error { return leader.serves(ctx) }},
		{"start the other nodes", func() error { return errors.Join(follower.start(), witness.start()) }},
		{"connect", func() (err error) {
			client, err = replicated.Dial(ctx, []string{leader.address}, replicated.ClientConfig{})
			return err
		}},
		{"add node 2", func() error { return client.Add(ctx, replicated.Member{ID: 2, Address: follower.address}) }},
		{"add the witness", func() error {
			return client.Add(ctx, replicated.Member{ID: 3, Kind: replicated.Witness, Address: witness.address})
		}},
		{"kill node 2", follower.kill},
		{"fill the log until it is compacted", func() error { return compact(ctx, client, leader.address) }},
		{"measure the usual latency", func() (err error) {
			usual, err = load(ctx, 16, client.Do, lasting(3*d))
			return err
		}},
		{"restart node 1", func() (err error) {
			restarts[0], err = leader.restart(ctx)
			return err
		}},
		{"warm up", func() error { _, err := load(ctx, 16, client.Do, lasting(d/8)); return err }},
		{"let node 2 catch up", func() (err error) {
			catching, err = load(ctx, 16, client.Do, func(ctx context.Context) error {
				_, err := follower.restart(ctx)
				return err
			})
			return err
		}},
		{"restart node 2", func() (err error) {
			restarts[1], err = follower.restart(ctx)
			return errors.Join(err, follower.kill(), leader.kill())
		}},
	} {
		log.Print(step.name)
		if err := step.run(); err != nil {
			return fmt.Errorf("%s: %w", step.name, err)
		}
	}
	if file, err := os.Stat(filepath.Join(dir, "2.db")); err != nil || file.Size() < bytes {
		return errors.Join(errors.New("node 2 has not received the state"), err)
	}
	_, err = fmt.Fprintf(out, `| %.1f GB of state | leader | follower |
|---|---|---|
| peak RSS (MiB) | %d | %d |
| restart after kill -9 (s) | %.2f | %.2f |

| 16 clients | seconds | commands/s | p50 (ms) | p99 (ms) | max (ms) |
|---|---|---|---|---|---|
| usual | %s |
| while the follower catches up | %s |

p99 during the catch-up is %.1f times the usual.
`, float64(bytes)/1e9, leader.peak>>10, follower.peak>>10, restarts[0].Seconds(), restarts[1].Seconds(), usual, catching, catching.ms(99)/usual.ms(99))
	return err
}

func (r result) String() string {
	return fmt.Sprintf("%.0f | %.0f | %.1f | %.1f | %.0f", r.elapsed.Seconds(), r.rate(), r.ms(50), r.ms(99), r.ms(100))
}

// compact sends large commands, which the ledger rejects, until node 2 needs a
// snapshot.
func compact(ctx context.Context, client *replicated.Client, address string) error {
	for padding := strings.Repeat("x", 256<<10); ; {
		s, err := replicated.FetchStatus(ctx, address, replicated.ClientConfig{})
		if err != nil || s.Snapshot > 0 {
			return err
		}
		if _, err := client.Do(ctx, padding); err != nil {
			return err
		}
	}
}

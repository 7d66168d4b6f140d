// Command share measures how much of what a command executes is in proved functions,
// for Tenet's own documentation. Run it in the root of a checkout:
//
//	go run -C internal/verifier . -v ./raft ./rsm ./lock > proofs.txt
//	go run -cover -covermode=atomic -coverpkg=./... ./internal/selftest/share proofs.txt
//
// Three nodes run at default settings, with files and TCP. One client at the leader
// makes one call after the other. Go's coverage counters count Tenet's statements at
// all nodes, and not those of the standard library or of the application.
//
// A function is proved if the verifier lists it, whoever calls it.
package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/coverage"
	"time"
)

// calls is large enough that heartbeats and other periodic work hardly count.
const calls = 1000

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: share FILE, where FILE has the output of the verifier with -v")
		os.Exit(2)
	}
	if err := run(os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, "share:", err)
		os.Exit(1)
	}
}

func run(proofsFile string) error {
	report, err := os.ReadFile(proofsFile)
	if err != nil {
		return err
	}
	proved, err := parseProofs(string(report))
	if err != nil {
		return fmt.Errorf("%s: %w", proofsFile, err)
	}
	for _, w := range workloads {
		profile, err := profileOf(w)
		if err != nil {
			return fmt.Errorf("%s: %w", w.name, err)
		}
		s, err := measure(os.DirFS("."), profile, proved, calls)
		if err != nil {
			return err
		}
		fmt.Printf("%s:\n%v", w.name, s)
	}
	return nil
}

// profileOf returns the coverage profile of a workload's calls.
func profileOf(w workload) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Minute)
	defer cancel()
	dir, err := os.MkdirTemp("", "share")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(dir) }()

	c, err := startCluster(ctx, w, dir)
	defer c.stop(ctx)
	if err != nil {
		return "", err
	}
	call, err := c.callAtLeader(ctx)
	if err != nil {
		return "", err
	}
	if err := coverage.ClearCounters(); err != nil {
		return "", fmt.Errorf("%w; add -cover -covermode=atomic -coverpkg=./... to go run", err)
	}
	for range calls {
		if err := call(ctx); err != nil {
			return "", err
		}
	}
	return readCounters(ctx, dir)
}

// readCounters returns the counters of this process as a profile. It writes to dir.
func readCounters(ctx context.Context, dir string) (string, error) {
	if err := coverage.WriteCountersDir(dir); err != nil {
		return "", err
	}
	if err := coverage.WriteMetaDir(dir); err != nil {
		return "", err
	}
	file := filepath.Join(dir, "profile")
	if out, err := exec.CommandContext(ctx, "go", "tool", "covdata", "textfmt", "-i", dir, "-o", file).CombinedOutput(); err != nil {
		return "", fmt.Errorf("go tool covdata: %w: %s", err, out)
	}
	profile, err := os.ReadFile(file)
	return string(profile), err
}

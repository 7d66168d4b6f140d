// Multipaxos measures the core of package multipaxos beside that of package raft,
// go.etcd.io/raft/v3 and two Rust crates, and prints a table. See bench/multipaxos.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/bench/raft/etcd"
	"github.com/tenet-go/tenet/bench/raft/harness"
)

var (
	runs  = flag.Int("runs", 5, "how often each core is measured; the table has the median")
	each  = flag.Duration("time", 80*time.Millisecond, "the CPU time of a measurement")
	peers = flag.String("peers", "", "the program that is built from bench/multipaxos/peers; without it, the crates are left out")
	loads = flag.String("loads", "", "a regular expression that selects loads, such as passed=memory/bytes=16/inflight=64/")
	child = flag.String("child", "", "measure only this core, and print its rate and peak memory; the command uses it for its child processes")
)

// The names of the cores.
const (
	multiPaxos = "Multi-Paxos"
	tenetRaft  = "Tenet's Raft"
	etcdRaft   = "etcd's raft"
	omnipaxos  = "omnipaxos"
	quepaxa    = "quepaxa"
)

func main() {
	log.SetFlags(0)
	if flag.Parse(); *runs < 1 || *each <= 0 || flag.NArg() > 0 {
		log.Fatal("expected -runs and -time above 0, and no arguments")
	}
	selected := selectLoads()
	if *child != "" {
		runtime.GOMAXPROCS(1)
		fmt.Println(rateOf(*child, selected[0]), peak())
		return
	}
	fmt.Println("| messages | bytes | in flight | core | 1,000 proposals per CPU-second (range) | ratio | peak MB |")
	fmt.Println("|---|--:|--:|---|--:|--:|--:|")
	for _, load := range selected {
		compare(load)
	}
}

func selectLoads() (selected []harness.Load) {
	pattern, err := regexp.Compile(*loads)
	if err != nil {
		log.Fatalf("-loads: %v", err)
	}
	var names []string
	for _, load := range harness.Loads(paxosCore) {
		if load.Batch != (load.InFlight == 1024) {
			continue
		}
		names = append(names, load.String())
		if pattern.MatchString(load.String()) {
			selected = append(selected, load)
		}
	}
	if len(selected) == 0 {
		log.Fatalf("-loads matches none of these:\n%s", strings.Join(names, "\n"))
	}
	return selected
}

// compare measures the cores in turn under one load, and prints a row for each.
func compare(load harness.Load) {
	// Each crate passes its messages in only one way.
	passed, crate := "values", omnipaxos
	if load.Encoded {
		passed, crate = "encoded", quepaxa
	}
	cores := []string{multiPaxos, tenetRaft, etcdRaft}
	if *peers != "" {
		cores = append(cores, crate)
	}
	rates, peaks := map[string][]float64{}, map[string]float64{}
	for range *runs {
		for _, name := range cores {
			rate, kib := inProcess(name, load)
			rates[name] = append(rates[name], rate/1000)
			peaks[name] = max(peaks[name], kib*1024/1e6)
		}
	}
	median := func(of []float64) float64 { return slices.Sorted(slices.Values(of))[len(of)/2] }
	for _, name := range cores {
		of := rates[name]
		fmt.Printf("| %s | %d | %d | %s | %.0f (%.0f–%.0f) | %.2f | %.0f |\n", passed, load.Size, load.InFlight, name,
			median(of), slices.Min(of), slices.Max(of), median(of)/median(rates[multiPaxos]), peaks[name])
	}
}

// inProcess measures a core in a new process, so that the peak memory is its own.
func inProcess(name string, load harness.Load) (rate, peakKiB float64) {
	program, args := must(os.Executable()), []string{"-child", name, "-loads", load.String(), "-time", each.String()}
	if name == omnipaxos || name == quepaxa {
		program, args = *peers, []string{name, fmt.Sprint(load.Size), fmt.Sprint(load.InFlight), fmt.Sprint(each.Seconds())}
	}
	cmd := exec.CommandContext(context.Background(), program, args...)
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err == nil {
		_, err = fmt.Sscan(string(out), &rate, &peakKiB)
	}
	if err != nil {
		log.Fatalf("%v: %v", cmd, err)
	}
	return rate, peakKiB
}

// rateOf returns the proposals per CPU-second of a core that is written in Go.
func rateOf(name string, load harness.Load) float64 {
	switch name {
	case multiPaxos:
		return withBestWindow(paxosCore, load)
	case tenetRaft:
		return withBestWindow(raftCore, load)
	case etcdRaft:
		return withBestWindow(etcd.Core{}, load)
	}
	log.Fatalf("-child: expected %q, %q or %q", multiPaxos, tenetRaft, etcdRaft)
	return 0
}

const (
	// chunk is how many proposals are made between two looks at the clock.
	chunk = 8192
	// trial bounds the CPU time of a warm-up, and of the trial of a window.
	trial = 150 * time.Millisecond
)

// withBestWindow measures a core with the window that a short trial of each selects.
func withBestWindow[M any, D harness.Data](core harness.Core[M, D], load harness.Load) float64 {
	best, fastest := load, 0.0
	if windows := core.Windows(); len(windows) > 1 {
		for _, load.MaxInflight = range windows {
			if rate := measure(core, load, min(*each, trial)); rate > fastest {
				best, fastest = load, rate
			}
		}
	}
	return measure(core, best, *each)
}

// measure returns the proposals per CPU-second of a core.
func measure[M any, D harness.Data](core harness.Core[M, D], load harness.Load, length time.Duration) float64 {
	c := must(harness.NewCluster(core, load))
	runtime.GC()
	for start := harness.CPU(); harness.CPU()-start < min(length/2, trial); { // until the heap has its size
		must(chunk, c.Run(chunk))
	}
	done, start := 0, harness.CPU()
	for harness.CPU()-start < length {
		done += must(chunk, c.Run(chunk))
	}
	return float64(done) / (harness.CPU() - start).Seconds()
}

// peak returns the largest resident size of this process in KiB, or 0 if the system is not Linux.
func peak() string {
	status, _ := os.ReadFile("/proc/self/status") // without it, nothing matches
	if found := regexp.MustCompile(`VmHWM:\s*(\d+)`).FindSubmatch(status); found != nil {
		return string(found[1])
	}
	return "0"
}

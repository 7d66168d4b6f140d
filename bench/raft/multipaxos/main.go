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
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tenet-go/tenet/bench/raft/harness"
	"github.com/tenet-go/tenet/bench/raft/etcd"
)

var (
	runs  = flag.Int("runs", 5, "how often each core is measured; the table has the median")
	each  = flag.Duration("time", 80*time.Millisecond, "the CPU time of a measurement")
	peers = flag.String("peers", "", "the program that is built from bench/multipaxos/peers; without it, the crates are left out")
)

func main() {
	log.SetFlags(0)
	if flag.Parse(); *runs < 1 || *each <= 0 || flag.NArg() > 0 {
		log.Fatal("expected -runs and -time above 0, and no arguments")
	}
	runtime.GOMAXPROCS(1)
	fmt.Println("| messages | bytes | in flight | Multi-Paxos | our Raft | etcd v3.7.0 | omnipaxos 0.2.4 | quepaxa 0.5.0 |")
	fmt.Println("|---|--:|--:|--:|--:|--:|--:|--:|")
	for _, load := range harness.Loads(paxosCore) {
		if load.Batch == (load.InFlight == 1024) {
			fmt.Println(row(load))
		}
	}
}

// row measures all cores in turn, under one load.
func row(load harness.Load) string {
	var rates [5][]float64
	for range *runs {
		for i, rate := range []float64{
			measure(paxosCore, load), measure(raftCore, load), measure(etcd.Core{}, load),
			crate("omnipaxos", load, !load.Encoded), crate("quepaxa", load, load.Encoded),
		} {
			rates[i] = append(rates[i], rate)
		}
	}
	median := func(of []float64) float64 { return slices.Sorted(slices.Values(of))[len(of)/2] }
	ours, passed := median(rates[0]), "values"
	if load.Encoded {
		passed = "encoded"
	}
	text := fmt.Sprintf("| %s | %d | %d | %.0f |", passed, load.Size, load.InFlight, ours/1000)
	for _, of := range rates[1:] {
		if rate := median(of); rate > 0 {
			text += fmt.Sprintf(" %.0f (%.2f)", rate/1000, ours/rate)
		}
		text += " |"
	}
	return text
}

// chunk is how many proposals are made between two looks at the clock.
const chunk = 8192

// measure returns the proposals per CPU-second of a core, with its best window.
func measure[M any, D harness.Data](core harness.Core[M, D], load harness.Load) (best float64) {
	for _, load.MaxInflight = range core.Windows() {
		c := must(harness.NewCluster(core, load))
		runtime.GC()
		for start := harness.CPU(); harness.CPU()-start < *each/2; { // until the heap is this core's own
			must(chunk, c.Run(chunk))
		}
		done, start := 0, harness.CPU()
		for harness.CPU()-start < *each {
			done += must(chunk, c.Run(chunk))
		}
		best = max(best, float64(done)/(harness.CPU()-start).Seconds())
	}
	return best
}

// crate returns the same of a Rust crate, or 0 if it does not pass messages that way.
func crate(name string, load harness.Load, fits bool) float64 {
	if *peers == "" || !fits {
		return 0
	}
	cmd := exec.CommandContext(context.Background(), *peers, name, fmt.Sprint(load.Size), fmt.Sprint(load.InFlight), fmt.Sprint(each.Seconds()))
	cmd.Stderr = os.Stderr
	out, err := cmd.Output()
	if err != nil {
		log.Fatalf("%v: %v", cmd, err)
	}
	return must(strconv.ParseFloat(strings.TrimSpace(string(out)), 64))
}

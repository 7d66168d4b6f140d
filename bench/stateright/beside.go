package main

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"syscall"
	"time"
)

// counts matches the numbers that both programs print at the end.
var counts = regexp.MustCompile(`Done\. (states=\d+, unique=\d+, depth=\d+), sec=`)

// beside runs both programs alternately, each in its own process, and prints
// their time and memory: a line for each run, and then a table of medians.
func beside(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet("beside", flag.ContinueOnError)
	runs := flags.Int("runs", 3, "how often each program runs")
	if err := flags.Parse(args); err != nil {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	if *runs < 1 {
		return errors.New("-runs must be positive")
	}
	if flags.NArg() < 2 {
		return errors.New("expected Stateright's program 2pc and numbers of resource managers")
	}
	table := "| resource managers | checker | CPU-s (range) | peak MiB |\n|--:|---|--:|--:|\n"
	for _, n := range flags.Args()[1:] {
		var tenet, stateright []result
		for range *runs {
			ours, err := measure(ctx, "tenet", n, self, "search", n)
			if err != nil {
				return err
			}
			theirs, err := measure(ctx, "stateright", n, flags.Arg(0), "check", n)
			if err != nil {
				return err
			}
			if ours.counts != theirs.counts {
				return fmt.Errorf("%s resource managers: tenet finds %s, and stateright %s", n, ours.counts, theirs.counts)
			}
			tenet = append(tenet, ours)
			stateright = append(stateright, theirs)
		}
		table += row(n, "Tenet", tenet) + row(n, "Stateright", stateright)
	}
	fmt.Print("\n", table)
	return nil
}

// result describes one run of a program.
type result struct {
	counts string
	cpu    float64 // seconds of user and system time
	peak   int64   // MiB
}

// row returns the median and the range of the CPU time, and the largest peak.
func row(n, checker string, runs []result) string {
	var cpu []float64
	var peak int64
	for _, r := range runs {
		cpu = append(cpu, r.cpu)
		peak = max(peak, r.peak)
	}
	slices.Sort(cpu)
	return fmt.Sprintf("| %s | %s | %.2f (%.2f–%.2f) | %d |\n", n, checker, cpu[len(cpu)/2], slices.Min(cpu), slices.Max(cpu), peak)
}

// measure runs a program and prints a line about it.
func measure(ctx context.Context, name, n, program string, args ...string) (result, error) {
	var out bytes.Buffer
	c := exec.CommandContext(ctx, program, args...)
	c.Stdout, c.Stderr = &out, os.Stderr
	start := time.Now()
	if err := c.Run(); err != nil {
		return result{}, fmt.Errorf("%s: %w", program, err)
	}
	wall := time.Since(start)
	found := counts.FindStringSubmatch(out.String())
	if found == nil {
		return result{}, fmt.Errorf("%s prints no counts: %s", program, out.String())
	}
	peak := int64(0)
	if usage, ok := c.ProcessState.SysUsage().(*syscall.Rusage); ok {
		peak = usage.Maxrss / 1024 // kilobytes on Linux
	}
	fmt.Printf("%-10s  resource-managers=%s  user=%.2fs  system=%.2fs  wall=%.2fs  peak=%dMiB  %s\n", name, n,
		c.ProcessState.UserTime().Seconds(), c.ProcessState.SystemTime().Seconds(), wall.Seconds(), peak, found[1])
	cpu := c.ProcessState.UserTime() + c.ProcessState.SystemTime()
	return result{found[1], cpu.Seconds(), peak}, nil
}

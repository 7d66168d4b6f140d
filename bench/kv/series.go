package main

import (
	"fmt"
	"slices"
)

// series is what all runs of one load have measured on one system.
type series struct {
	rate, p99, cpuPerOp figures
	peak                int64
	failures            int
}

func (s *series) add(run sample) {
	s.rate = append(s.rate, run.rate())
	s.p99 = append(s.p99, run.p99())
	s.cpuPerOp = append(s.cpuPerOp, run.cpuPerOp())
	s.peak = max(s.peak, run.peak)
	s.failures += len(run.failures)
}

// figures has one figure for each run.
type figures []float64

func (f figures) median() float64 {
	sorted := slices.Sorted(slices.Values(f))
	// For an odd number of runs, these are the same element.
	return (sorted[(len(f)-1)/2] + sorted[len(f)/2]) / 2
}

// withRange returns "median (least–greatest)".
func (f figures) withRange(format string) string {
	return fmt.Sprintf(format+" ("+format+"–"+format+")", f.median(), slices.Min(f), slices.Max(f))
}

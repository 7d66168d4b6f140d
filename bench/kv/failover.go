package main

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"
)

// failoverBuckets are the upper ends of the columns of the distribution. A put
// that waits for the election timeout takes more than a second.
var failoverBuckets = []time.Duration{200 * time.Millisecond, 500 * time.Millisecond, time.Second}

// compareFailovers kills each system's leader repeatedly, and prints how long
// the next put has taken.
func compareFailovers(ctx context.Context, systems []*system) error {
	fmt.Println("\n| system | kills | fastest, ms | median | p90 | slowest | up to 200 ms | up to 500 ms | up to 1 s | longer |")
	fmt.Println("|---|--:|--:|--:|--:|--:|--:|--:|--:|--:|")
	for _, s := range systems {
		var times []time.Duration
		for range *kills {
			took, err := failover(ctx, s)
			if err != nil {
				return fmt.Errorf("%s: failover: %w", s.name, err)
			}
			times = append(times, took)
		}
		fmt.Printf("| %s | %s |\n", s.name, distribution(times))
	}
	return nil
}

// distribution returns the cells of a row of compareFailovers. times is not empty.
func distribution(times []time.Duration) string {
	sorted := slices.Sorted(slices.Values(times))
	cells := []string{fmt.Sprint(len(sorted))}
	for _, percent := range []int{0, 50, 90, 100} {
		// The rank is rounded up, so that at least this share is not slower.
		rank := max((len(sorted)*percent+99)/100, 1)
		cells = append(cells, fmt.Sprint(sorted[rank-1].Milliseconds()))
	}
	counts := make([]int, len(failoverBuckets)+1)
	for _, took := range sorted {
		bucket, _ := slices.BinarySearch(failoverBuckets, took)
		counts[bucket]++
	}
	for _, count := range counts {
		cells = append(cells, fmt.Sprint(count))
	}
	return strings.Join(cells, " | ")
}

// failover kills the leader, measures until a client of a follower has put a key,
// and restarts the killed server. The client retries every 100 ms, since etcd
// drops what was sent to the dead leader.
func failover(ctx context.Context, s *system) (_ time.Duration, err error) {
	leader, err := s.cluster.leader(ctx)
	if err != nil {
		return 0, err
	}
	conn, err := s.dial(ctx, s.cluster, (leader+1)%nodes)
	if err != nil {
		return 0, err
	}
	defer func() { _ = conn.Close() }()
	if err := put(ctx, conn, 0); err != nil {
		return 0, err
	}
	began := time.Now()
	s.cluster.kill(leader)
	for ctx.Err() == nil && time.Since(began) < time.Minute {
		attempt, cancel := context.WithTimeout(ctx, 100*time.Millisecond)
		err = put(attempt, conn, 0)
		cancel()
		if err != nil {
			continue
		}
		took := time.Since(began)
		if *verbose {
			fmt.Fprintf(os.Stderr, "%s: killed server %d at %s, and put a key after %v\n",
				s.name, leader+1, began.Format("15:04:05.000"), took.Round(time.Millisecond))
		}
		return took, s.cluster.start(ctx, leader)
	}
	return 0, fmt.Errorf("no put succeeds: %w", err)
}

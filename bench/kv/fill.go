package main

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/tenet-go/tenet/bench/internal/drive"
)

const (
	fillClients = 16
	fillBytes   = 50_000 // of a value
)

// compareFills loads each system with new keys, and prints the longest time in
// which no put completed.
func compareFills(ctx context.Context, systems []*system, megabytes uint) error {
	fmt.Println("| system | MB/s | longest pause, ms | slowest put, ms |\n|---|--:|--:|--:|")
	for _, s := range systems {
		if err := fillOne(ctx, s, int(megabytes)*(1e6/fillBytes)); err != nil {
			return fmt.Errorf("%s: fill: %w", s.name, err)
		}
		s.cluster.close() // its snapshots must not slow the next system
	}
	return nil
}

func fillOne(ctx context.Context, s *system, keys int) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Minute)
	defer cancel()
	leader, err := s.cluster.leader(ctx)
	if err != nil {
		return err
	}
	conn, err := s.dial(ctx, s.cluster, leader)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	var (
		mu             sync.Mutex
		pause, slowest time.Duration
	)
	large, began := strings.Repeat("v", fillBytes), time.Now()
	last := began
	err = drive.Together(ctx, fillClients, func(ctx context.Context, client int) error {
		for i := client; i < keys; i += fillClients {
			sent := time.Now()
			if _, err := conn.put(ctx, "fill/"+strconv.Itoa(i), large); err != nil {
				return err
			}
			mu.Lock()
			now := time.Now()
			pause, slowest, last = max(pause, now.Sub(last)), max(slowest, now.Sub(sent)), now
			mu.Unlock()
		}
		return nil
	})
	if err == nil {
		fmt.Printf("| %s | %.0f | %d | %d |\n", s.name, float64(keys)*fillBytes/1e6/time.Since(began).Seconds(), pause.Milliseconds(), slowest.Milliseconds())
	}
	return err
}

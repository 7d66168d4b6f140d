package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"time"
)

var soak = flag.Duration("soak", 0, "instead of the loads, put and get at full speed for this long on each system, and print the memory over time")

const (
	soakClients = 256
	// soakPeriods is the number of rows. The history is compacted after each run of
	// the load, so that the live data stay the same.
	soakPeriods = 10
)

// checkSoak refuses the flags that a soak would ignore.
func checkSoak() error {
	if *soak == 0 {
		return nil
	}
	if least := soakPeriods * *duration; *soak < least {
		return fmt.Errorf("-soak is %v, expected at least %v, which is %d times -time", *soak, least, soakPeriods)
	}
	if *only != "" || *fill > 0 || *size > 0 {
		return errors.New("-soak has a load of its own: omit -only, -fill and -size")
	}
	return nil
}

// compareSoaks shows whether the memory of a server levels off under a constant load.
func compareSoaks(ctx context.Context, systems []*system) error {
	if err := prepare(ctx, systems, populate); err != nil {
		return err
	}
	fmt.Println("| system | until | per second | p99, ms | peak RSS, MiB | errors |\n|---|--:|--:|--:|--:|--:|")
	for _, s := range systems {
		began := time.Now()
		for range soakPeriods {
			got, err := s.soakFor(ctx, *soak/soakPeriods)
			if err != nil {
				return fmt.Errorf("%s: soak: %w", s.name, err)
			}
			until := time.Since(began).Round(time.Second)
			fmt.Printf("| %s | %v | %s | %s | %d | %d |\n",
				s.name, until, got.rate.withRange("%.0f"), got.p99.withRange("%.1f"), got.peak>>20, got.failures)
		}
		s.cluster.close() // its background work must not slow the next system
	}
	return nil
}

// soakFor repeats runs of the load for about d.
func (s *system) soakFor(ctx context.Context, d time.Duration) (all series, err error) {
	for began := time.Now(); time.Since(began) < d; {
		got, err := s.measure(ctx, row{"soak", loadAndCompact})
		if err != nil {
			return series{}, err
		}
		all.add(got)
	}
	return all, nil
}

func loadAndCompact(ctx context.Context, conns []connection) (sample, error) {
	got, err := repeat(soakClients, putOrGet)(ctx, conns)
	if err != nil {
		return sample{}, err
	}
	revision, err := conns[0].put(ctx, "a", "")
	if err != nil {
		return sample{}, err
	}
	_, err = conns[0].api().Compact(ctx, revision)
	return got, err
}

func putOrGet(ctx context.Context, c connection, key int) error {
	if rand.IntN(2) == 0 {
		return put(ctx, c, key)
	}
	return get(ctx, c, key)
}

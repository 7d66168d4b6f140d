package main

import (
	"context"
	"errors"
	"fmt"
	"runtime/debug"
	"time"

	"github.com/tenet-go/tenet/bench/internal/drive"
)

// idle measures what stores do while they have no calls and nothing differs.
// Hosts on which nothing runs show what is not the store's.
func (b *bench) idle(ctx context.Context) error {
	nothing := consistency{name: "none", start: func(context.Context, *cluster) ([]node, error) { return nil, nil }}
	b.heading(2, "nodes", "store", "keys", "messages per second", "bytes per second", "CPU, ms per second")
	for _, nodes := range []int{3, 9} {
		for _, k := range []consistency{nothing, eventually, causally} {
			if !b.wants(fmt.Sprint(k.name, " ", nodes)) {
				continue
			}
			// A log fills its next file with zeros when it starts. A small one is done sooner.
			err := k.with(ctx, b.dir, setup{nodes: nodes, segmentBytes: 8 << 20}, func(s *store) error {
				if s.nodes == nil {
					return b.watch(ctx, s)
				}
				for _, keys := range []int{100, 100_000} {
					if err := s.fill(ctx, keys); err != nil {
						return err
					}
					if err := b.watch(ctx, s); err != nil {
						return err
					}
				}
				return nil
			})
			if err != nil {
				return err
			}
		}
	}
	return nil
}

// watch prints what each node does in the time of all turns. A node that learns
// of a difference writes to its log, so the time begins again if any has written.
func (b *bench) watch(ctx context.Context, s *store) error {
	if err := drive.Sleep(ctx, b.turn); err != nil {
		return err
	}
	for first := time.Now(); time.Since(first) < patience; {
		debug.FreeOSMemory() // which else happens in the background
		began, used, before := time.Now(), drive.CPU(), s.totals()
		if err := drive.Sleep(ctx, time.Duration(b.turns)*b.turn); err != nil {
			return err
		}
		after, used, each := s.totals(), drive.CPU()-used, time.Since(began).Seconds()*float64(len(s.servers))
		if after.records == before.records {
			fmt.Fprintf(b.out, "| %d | %s | %d | %s | %.0f | %s |\n", len(s.servers), s.name, len(s.keys),
				short(float64(after.messages-before.messages)/each), float64(after.bytes-before.bytes)/each, short(1e3*used.Seconds()/each))
			return nil
		}
	}
	return errors.New("the nodes do not stop writing to their logs")
}

package main

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/tenet-go/tenet/bench/internal/drive"
)

type row struct {
	name string
	run  load
}

var ordinary = []row{
	{"get, 1 client", repeat(1, get)}, {"get, 16 clients", repeat(16, get)}, {"get, 256 clients", repeat(256, get)},
	{"range of 100 keys, 16 clients", repeat(16, getRange)},
	{"put, 1 client", repeat(1, put)}, {"put, 16 clients", repeat(16, put)}, {"put, 256 clients", repeat(256, put)},
	{"renewal, 1 client", repeat(1, renewOnce)}, {"renewal, 64 clients", repeat(64, renewOnce)}, {"renewal, 256 clients", repeat(256, renewOnce)},
	{"renewal, streamed", renewStreamed},
	{"events to 1,000 watchers", events(1000, 1)}, {"events on 300 streams", events(300, 300)},
}

// stages run in order, on the same clusters.
var stages = []struct {
	name    string
	prepare func(context.Context, []connection) error
	rows    []row
}{
	{"fresh", nil, ordinary},
	{"aged", age, ordinary},
	{"large", nil, []row{{"put of 100 KiB, 16 clients", repeat(16, putLarge)}, {"put of 100 KiB, 768 clients", repeat(768, putLarge)}}},
}

func compareLoads(ctx context.Context, systems []*system) error {
	selected, err := regexp.Compile(*only)
	if err != nil {
		return fmt.Errorf("-only: %w", err)
	}
	if err := prepare(ctx, systems, populate); err != nil {
		return err
	}
	fmt.Println("| store | load | per second | × etcd | p99, ms | servers' CPU per op, µs | peak RSS, MiB | errors |\n|---|---|--:|--:|--:|--:|--:|--:|")
	memory := "\n| after | peak RSS of a server, MiB | × etcd |\n|---|--:|--:|"
	for _, stage := range stages {
		var rows []row
		for _, r := range stage.rows {
			if selected.MatchString(stage.name + " " + r.name) {
				rows = append(rows, r)
			}
		}
		if len(rows) == 0 {
			continue
		}
		if err := prepare(ctx, systems, stage.prepare); err != nil {
			return err
		}
		for _, r := range rows {
			if err := compareLoad(ctx, systems, stage.name, r); err != nil {
				return err
			}
		}
		peak := func(s *system) float64 { return float64(s.cluster.peak() >> 20) }
		peaks := cell(systems, func(s *system) string { return fmt.Sprint(peak(s)) })
		memory += fmt.Sprintf("\n| %s | %s | %s |", stage.name, peaks, ratio(systems, peak))
	}
	fmt.Println(memory)
	return nil
}

// compareLoad prints one row. The systems take turns, so that a change in the speed
// of the machine affects both.
func compareLoad(ctx context.Context, systems []*system, stage string, r row) error {
	all := make([]series, len(systems))
	for range *runs {
		for i, s := range systems {
			got, err := s.measure(ctx, r)
			if err != nil {
				return fmt.Errorf("%s: %s: %w", s.name, r.name, err)
			}
			all[i].add(got)
		}
	}
	cells := []string{
		stage,
		r.name,
		cell(all, func(s series) string { return s.rate.withRange("%.0f") }),
		ratio(all, func(s series) float64 { return s.rate.median() }),
		cell(all, func(s series) string { return s.p99.withRange("%.1f") }),
		cell(all, func(s series) string { return fmt.Sprintf("%.0f", s.cpuPerOp.median()) }),
		cell(all, func(s series) string { return fmt.Sprint(s.peak >> 20) }),
		cell(all, func(s series) string { return fmt.Sprint(s.failures) }),
	}
	fmt.Printf("| %s |\n", strings.Join(cells, " | "))
	return nil
}

// measure runs a load once.
func (s *system) measure(ctx context.Context, r row) (got sample, err error) {
	err = s.connected(ctx, func(ctx context.Context, conns []connection) (err error) {
		s.cluster.resetPeak()
		before := s.cluster.cpu()
		got, err = r.run(ctx, conns)
		got.cpu = s.cluster.cpu() - before
		got.peak = s.cluster.recentPeak()
		return err
	})
	if len(got.failures) > 0 {
		fmt.Fprintf(os.Stderr, "%s: %s: %v\n", s.name, r.name, got.failures[0])
	}
	return got, err
}

// cell returns "etcd's figure / Tenet's figure", or that of the only system.
func cell[E any](all []E, figure func(E) string) string {
	if len(all) == 1 {
		return figure(all[0])
	}
	return figure(all[0]) + " / " + figure(all[1])
}

func ratio[E any](all []E, figure func(E) float64) string {
	if len(all) == 1 {
		return ""
	}
	return fmt.Sprintf("%.2f", figure(all[1])/figure(all[0]))
}

// connected calls f with connections that are spread over the members.
func (s *system) connected(ctx context.Context, f func(context.Context, []connection) error) error {
	ctx, cancel := context.WithTimeout(ctx, *duration+5*time.Minute)
	defer cancel()
	if _, err := s.cluster.leader(ctx); err != nil {
		return err
	}
	var conns []connection
	for i := range int(max(*connections, 1)) {
		conn, err := s.dial(ctx, s.cluster, i%nodes)
		if err != nil {
			return err
		}
		context.AfterFunc(ctx, func() { _ = conn.Close() })
		if _, err := conn.get(ctx, "a"); err != nil {
			return err
		}
		conns = append(conns, conn)
	}
	return f(ctx, conns)
}

// prepare calls f, unless it is nil, for each system.
func prepare(ctx context.Context, systems []*system, f func(context.Context, []connection) error) error {
	if f == nil {
		return nil
	}
	for _, s := range systems {
		if err := s.connected(ctx, f); err != nil {
			return fmt.Errorf("%s: prepare the store: %w", s.name, err)
		}
	}
	return nil
}

// populate puts all keys, and grants all leases.
func populate(ctx context.Context, conns []connection) error {
	if err := putAll(ctx, conns, keyOf); err != nil {
		return err
	}
	return grantAll(ctx, conns)
}

// age overwrites all keys, and spreads as many overwrites over 200 of them. It puts
// and deletes a key after each, and compacts the history.
func age(ctx context.Context, conns []connection) error {
	hot := func(i int) string { return keyOf(i % 200 * (*keyCount / 200)) }
	gone := func(i int) string { return keyOf(i) + "/gone" }
	for _, key := range []func(int) string{keyOf, hot, gone} {
		if err := putAll(ctx, conns, key); err != nil {
			return err
		}
	}
	if err := writeAll(ctx, conns, func(i int) clientv3.Op { return clientv3.OpDelete(gone(i)) }); err != nil {
		return err
	}
	revision, err := conns[0].put(ctx, "a", "")
	if err == nil {
		_, err = conns[0].api().Compact(ctx, revision, clientv3.WithCompactPhysical())
	}
	return err
}

func putAll(ctx context.Context, conns []connection, key func(int) string) error {
	return writeAll(ctx, conns, func(i int) clientv3.Op { return clientv3.OpPut(key(i), randomValue(valueBytes)) })
}

// writeAll executes one operation for each key, in transactions of 100.
func writeAll(ctx context.Context, conns []connection, op func(int) clientv3.Op) error {
	const size = 100
	return drive.Share(len(conns), *keyCount/size, func(client, n int) error {
		var ops [size]clientv3.Op
		for i := range ops {
			ops[i] = op(n*size + i)
		}
		_, err := conns[client].api().Txn(ctx).Then(ops[:]...).Commit()
		return err
	})
}

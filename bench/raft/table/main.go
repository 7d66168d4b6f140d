// Command table reads the output of the benchmarks from its standard input, and
// prints the cost of a proposal for each core. Of several runs it takes the
// lowest cost, because other work on the machine can only increase it. Of the
// windows of a core it takes the fastest one.
package main

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
)

func main() {
	t, err := read(os.Stdin)
	if err == nil {
		err = t.print(os.Stdout)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "table:", err)
		os.Exit(1)
	}
}

// cost is the cost of a proposal.
type cost struct{ nanoseconds, allocations, bytes float64 }

// table holds the runs of each core and window, by load.
type table struct {
	loads []string
	runs  map[key][]cost
}

type key struct{ load, core, window string }

const (
	ours = "tenet"
	peer = "etcd-3.7.0"
)

func read(r io.Reader) (*table, error) {
	t := &table{runs: map[key][]cost{}}
	lines := bufio.NewScanner(r)
	for lines.Scan() {
		words := strings.Fields(lines.Text())
		if len(words) < 4 || !strings.Contains(words[0], "/core=") {
			continue
		}
		k := split(words[0])
		c, err := costs(words[2:])
		if err != nil {
			return nil, fmt.Errorf("%q: %w", lines.Text(), err)
		}
		if !slices.Contains(t.loads, k.load) {
			t.loads = append(t.loads, k.load)
		}
		t.runs[k] = append(t.runs[k], c)
	}
	if len(t.runs) == 0 {
		return nil, fmt.Errorf("there are no results of benchmarks, expected lines with \"/core=\"")
	}
	return t, lines.Err()
}

// split splits the name of a benchmark into its parts.
func split(name string) key {
	var k key
	var load []string
	for _, part := range strings.Split(name, "/")[1:] {
		switch what, value, _ := strings.Cut(part, "="); what {
		case "core":
			k.core = value
		case "window":
			k.window = value
		case "bytes":
			load = append(load, value+" bytes")
		case "inflight":
			load = append(load, value+" in flight")
		default:
			load = append(load, value)
		}
	}
	k.load = strings.Join(load, ", ")
	return k
}

// costs reads pairs of values and units.
func costs(words []string) (c cost, err error) {
	fields := map[string]*float64{"cpu-ns/op": &c.nanoseconds, "allocs/proposal": &c.allocations, "B/op": &c.bytes}
	for i := 0; i+1 < len(words); i += 2 {
		field, ok := fields[words[i+1]]
		if !ok {
			continue
		}
		if *field, err = strconv.ParseFloat(words[i], 64); err != nil {
			return c, err
		}
		delete(fields, words[i+1])
	}
	if len(fields) > 0 {
		return c, fmt.Errorf("%d of cpu-ns/op, allocs/proposal and B/op are missing", len(fields))
	}
	return c, nil
}

// of returns the lowest cost for a core, and the window with this cost.
func (t *table) of(load, core string) (best cost, window string) {
	found := false
	for k, runs := range t.runs {
		if k.load != load || k.core != core {
			continue
		}
		c := runs[0]
		for _, run := range runs {
			c = cost{min(c.nanoseconds, run.nanoseconds), min(c.allocations, run.allocations), min(c.bytes, run.bytes)}
		}
		if !found || c.nanoseconds < best.nanoseconds {
			best, window, found = c, k.window, true
		}
	}
	return best, window
}

func (t *table) print(w io.Writer) error {
	b := bufio.NewWriter(w)
	fmt.Fprintf(b, "Thousands of proposals per CPU-second; allocations / bytes per proposal. In brackets the window in which the peer is fastest.\n\n")
	fmt.Fprintf(b, "| load | %s | %s | vs %s | %s | %s |\n", ours, peer, peer, ours, peer)
	fmt.Fprintf(b, "|---|---|---|---|---|---|\n")
	for _, load := range t.loads {
		a, _ := t.of(load, ours)
		p, window := t.of(load, peer)
		fmt.Fprintf(b, "| %s | %.0f | %.0f (%s) | %.1fx | %s | %s |\n", load,
			1e6/a.nanoseconds, 1e6/p.nanoseconds, window, p.nanoseconds/a.nanoseconds, memory(a), memory(p))
	}
	return b.Flush()
}

func memory(c cost) string { return fmt.Sprintf("%.3g / %.0f", c.allocations, c.bytes) }

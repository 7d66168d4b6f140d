package balance

import (
	"flag"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/balance"
	"github.com/tenet-go/tenet/balance/balancetest/queueing"
)

var (
	report   = flag.Bool("report", false, "measure, and print the tables")
	requests = flag.Int("requests", 20_000, "requests of each run")
	seed     = flag.Uint64("seed", 1, "seed of the first trace")
	traces   = flag.Int("traces", 10, "how many traces, at least 2")
	plot     = flag.String("plot", "", "file for the latency curves, as SVG")
)

type runner func(t *testing.T, s queueing.Scenario, clients int) queueing.Result

func tenet(policy balance.Policy) runner {
	return func(t *testing.T, s queueing.Scenario, clients int) queueing.Result {
		all, err := s.Tables(clients, balance.Config{Policy: policy})
		require.NoError(t, err)
		return s.Run(all...)
	}
}

// Algorithms of a kind have the same color.
const blue, green, orange, gray, purple = "#0a66c2", "#0c7d56", "#c4500c", "#8c959f", "#8b3fb0"

var systems = []struct {
	name, color string
	run         runner
}{
	{"Tenet PeakEWMA", blue, tenet(balance.PeakEWMA)},
	{"Tenet LeastRequests", green, tenet(balance.LeastRequests)},
	{"Tenet PowerOfTwo", orange, tenet(balance.PowerOfTwo)},
	{"Tenet RoundRobin", gray, tenet(balance.RoundRobin)},
	{"grpc-go weighted_round_robin", purple, grpcGo("weighted_round_robin", `{"blackoutPeriod": "0s", "weightUpdatePeriod": "0.1s"}`)},
	{"grpc-go least_request of 10", green, grpcGo("least_request_experimental", `{"choiceCount": 10}`)},
	{"grpc-go least_request of 2", orange, grpcGo("least_request_experimental", `{}`)},
	{"grpc-go round_robin", gray, grpcGo("round_robin", "")},
	{"HAProxy leastconn", green, haproxy("leastconn")},
	{"HAProxy random(2)", orange, haproxy("random(2)")},
	{"HAProxy roundrobin", gray, haproxy("roundrobin")},
}

// The harness must give each peer what it needs to do well: those that look at the
// load avoid a slow backend, and all heed the health check.
func TestPeersAreDriven(t *testing.T) {
	for _, system := range systems {
		t.Run(system.name, func(t *testing.T) {
			s := queueing.Scenario{Backends: 4, Workers: 1, Slow: 1, Load: 0.6, Requests: 2000}
			blind := strings.Contains(strings.ToLower(system.name), " round")
			require.Equal(t, blind, system.run(t, s, 1).Failed > 50, "timeouts at the slow backend")
			s.Slow, s.Outage, s.Load = 0, true, 0.1
			require.Less(t, system.run(t, s, 2).Failed, 40, "without the check 125 fail")
		})
	}
}

type condition struct {
	name    string
	clients int
	queueing.Scenario
}

// cell is what a system does under a condition.
type cell struct {
	p99    []float64 // in ms, of each trace
	failed int       // in all traces
}

// measure returns the cells of each system, nil for one that is not installed.
func measure(t *testing.T, conditions []condition) [][]cell {
	if !*report {
		t.Skip("run.sh measures")
	}
	require.GreaterOrEqual(t, *traces, 2, "-traces: one trace has no spread")
	all := make([][]cell, len(systems))
	for i, system := range systems {
		fmt.Fprintln(os.Stderr, "running", system.name)
		for _, c := range conditions {
			var sum cell
			for trace := range uint64(*traces) {
				c.Backends, c.Workers, c.Requests, c.Seed = 10, 4, *requests, *seed+trace
				require.True(t, t.Run(system.name, func(t *testing.T) {
					r := system.run(t, c.Scenario, c.clients)
					sum.p99, sum.failed = append(sum.p99, 1000*r.Quantile(0.99).Seconds()), sum.failed+r.Failed
				}))
			}
			if sum.p99 != nil {
				all[i] = append(all[i], sum)
			}
		}
	}
	printTable(conditions, all)
	return all
}

func printTable(conditions []condition, all [][]cell) {
	fmt.Print("\n| p99 in ms (failed requests) |")
	for _, c := range conditions {
		fmt.Printf(" %s |", c.name)
	}
	fmt.Println("\n|---|" + strings.Repeat("--:|", len(conditions)))
	for i, cells := range all {
		fmt.Printf("| %s |", systems[i].name)
		for _, c := range cells {
			fmt.Print(strings.TrimSuffix(fmt.Sprintf(" %.0f (%d)", mean(c.p99), c.failed / *traces), " (0)"), " |")
		}
		fmt.Println(strings.Repeat(" not installed |", len(conditions)-len(cells)))
	}
	var means, ranges string
	for c := range conditions {
		var best []float64
		for i, cells := range all {
			if cells != nil && !strings.HasPrefix(systems[i].name, "Tenet") && (best == nil || mean(cells[c].p99) < mean(best)) {
				best = cells[c].p99
			}
		}
		percent := make([]float64, len(best))
		for trace := range best {
			percent[trace] = 100 * (all[0][c].p99[trace]/best[trace] - 1)
		}
		means += fmt.Sprintf(" %+.1f ± %.1f |", mean(percent), standardError(percent))
		ranges += fmt.Sprintf(" %+.1f to %+.1f |", slices.Min(percent), slices.Max(percent))
	}
	fmt.Printf("| PeakEWMA against the best peer, in %% |%s\n| the same, best to worst trace |%s\n\n", means, ranges)
}

func mean(all []float64) (sum float64) {
	for _, x := range all {
		sum += x
	}
	return sum / float64(len(all))
}

func standardError(all []float64) float64 {
	m, squares := mean(all), make([]float64, len(all))
	for i, x := range all {
		squares[i] = (x - m) * (x - m)
	}
	return math.Sqrt(mean(squares) / float64(len(all)-1))
}

func TestLatency(t *testing.T) {
	var conditions []condition
	for _, clients := range []int{1, 8} {
		add := func(name string, s queueing.Scenario) {
			s.Load = 0.8
			conditions = append(conditions, condition{fmt.Sprint(name, ", ", clients), clients, s})
		}
		add("equal", queueing.Scenario{Sigma: 0.5})
		add("long tail", queueing.Scenario{Sigma: 1})
		add("slow", queueing.Scenario{Sigma: 0.5, Slow: 2})
		add("outage", queueing.Scenario{Sigma: 0.5, Outage: true})
	}
	measure(t, conditions)
}

func TestCurves(t *testing.T) {
	var conditions []condition
	for _, load := range []float64{0.3, 0.5, 0.6, 0.7, 0.8, 0.9} {
		conditions = append(conditions, condition{fmt.Sprintf("%.0f%%", 100*load), 8, queueing.Scenario{Sigma: 0.5, Slow: 2, Outage: true, Load: load}})
	}
	if all := measure(t, conditions); *plot != "" {
		require.NoError(t, os.WriteFile(*plot, curves(conditions, all), 0o644))
	}
}

// curves draws a panel for each maker, on the same logarithmic scale.
func curves(conditions []condition, all [][]cell) []byte {
	b := []byte(`<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 1200 540" font-family="system-ui, sans-serif" font-size="13" fill="#59636e">
<rect width="1200" height="540" fill="#fff"/>
<text x="60" y="34" font-size="19" font-weight="600" fill="#1b1f24">99th percentile of latency in ms, by load</text>
<text x="60" y="56">8 balancers, 10 backends: two are slow, one fails and returns. Requests time out after 2 s in a queue. Dashed: Tenet's PeakEWMA.</text>
`)
	add := func(format string, args ...any) { b = fmt.Appendf(b, format+"\n", args...) }
	x := func(c int) float64 { return (conditions[c].Load - 0.3) / 0.6 * 320 }
	y := func(ms float64) float64 { return 410 - 300*math.Log(ms/100)/math.Log(25) }
	line := func(system int, style string) {
		points := ""
		for c, r := range all[system] {
			points += fmt.Sprintf("%.0f,%.0f ", x(c), y(mean(r.p99)))
		}
		add(`<polyline points=%q fill="none" stroke-linejoin="round" %s/>`, points, style)
	}
	for panel, maker := range []string{"Tenet", "grpc-go", "HAProxy"} {
		add(`<g transform="translate(%d)"><text y="96" font-size="15" font-weight="600" fill="#1b1f24">%s</text>`, 60+390*panel, maker)
		for _, ms := range []float64{100, 200, 500, 1000, 2000} {
			add(`<path d="M0 %.0fh320" stroke="#dfe3e8"/><text x="-8" y="%.0f" text-anchor="end">%v</text>`, y(ms), y(ms)+4, ms)
		}
		for c := range conditions {
			add(`<text x="%.0f" y="430" text-anchor="middle">%s</text>`, x(c), conditions[c].name)
		}
		line(0, `stroke="#0a66c2" stroke-dasharray="4 4"`)
		row := 0
		for i, system := range systems {
			if name, is := strings.CutPrefix(system.name, maker+" "); is {
				style := fmt.Sprintf(`stroke=%q stroke-width="2.5"`, system.color)
				line(i, style)
				add(`<path d="M0 %dh20" %s/><text x="28" y="%d">%s</text>`, 456+20*row, style, 460+20*row, name)
				row++
			}
		}
		add("</g>")
	}
	return append(b, "</svg>\n"...)
}

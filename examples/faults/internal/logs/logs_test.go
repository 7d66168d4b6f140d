package logs_test

import (
	"cmp"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"sync"
	"testing"
	"text/tabwriter"
	"time"

	"github.com/stretchr/testify/require"
)

var tenet = flag.String("tenet", "", "the absolute path of the tenet command; redis-server, etcd and sqlite3 must be in PATH")

// In each round, all clients start together and take some steps. That is enough for
// calls to overlap, and for balances to repeat.
const clients, rounds, steps = 4, 10, 2

// The exit codes of a verdict.
const valid, violation = 0, 1

// start is the state of a store when a log begins.
type start string

const (
	empty start = "empty"
	// seeded means that a fixture has filled the store.
	seeded start = "seeded"
	// rerun means that the same script has run before, and written the same values.
	rerun start = "rerun"
)

func TestLogs(t *testing.T) {
	if *tenet == "" {
		t.Skip("install the servers and pass -tenet, or use: go run ./internal/selftest/checks run servers/logs")
	}
	seed, err := strconv.ParseUint(cmp.Or(os.Getenv("TENET_SEED"), "1"), 10, 64)
	require.NoError(t, err)
	t.Log("TENET_SEED", seed)
	results := &tally{counts: map[string]*[outcomes]int{}}
	t.Cleanup(func() { t.Log(results) })

	for i, s := range servers {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			suite := &suite{server: s.start(t), results: results, random: rand.New(rand.NewPCG(seed, uint64(i)))}
			for _, from := range []start{empty, seeded, rerun} {
				t.Run(string(from), func(t *testing.T) { suite.runAll(t, from) })
			}
		})
	}
}

// suite runs the scripts against one server.
type suite struct {
	server
	results *tally
	random  *rand.Rand
	runs    int
}

func (s *suite) runAll(t *testing.T, from start) {
	for _, w := range workloads {
		t.Run(w.name+"/healthy", func(t *testing.T) {
			r := s.run(t, w, from)
			s.checkLayouts(t, r, expectation{kind: "healthy", code: valid})
		})
		if s.freeze == nil || w.writesToReplica && s.readOnlyReplica {
			continue
		}
		t.Run(w.name+"/replica", func(t *testing.T) {
			r := s.run(t, w, from)
			w.stale(r.clients[0], func() *client {
				r.clients[1].store = s.freeze(t)
				return r.clients[1]
			})
			s.checkLayouts(t, r, expectation{kind: "lagging replica", code: violation, keepsTotal: true})
		})
	}
	for _, a := range anomalies {
		t.Run("bank/"+a.name, func(t *testing.T) {
			r := s.run(t, &bank, from)
			a.force(r.clients[0], r.clients[1])
			pause()
			r.work()
			s.checkLayouts(t, r, expectation{kind: "read committed", code: violation, anomaly: a.name, keepsTotal: a.keepsTotal})
		})
	}
}

// run is one run of a script.
type run struct {
	workload *workload
	from     start
	clients  []*client
	log      *recorder
}

// run prepares the store, and runs a script's concurrent part.
func (s *suite) run(t *testing.T, w *workload, from start) *run {
	s.runs++
	r := &run{workload: w, from: from, log: &recorder{began: time.Now()}}
	for id := range clients {
		random := rand.New(rand.NewPCG(s.random.Uint64(), 0))
		r.clients = append(r.clients, &client{id: id, store: s.connect(t), prefix: fmt.Sprint(s.runs, "/"), log: r.log, random: random})
	}
	first := r.clients[0]
	if from != seeded && w.create != nil {
		w.create(first)
	}
	switch from {
	case empty:
	case seeded:
		w.seed(first)
		r.forget()
		if w.resume != nil {
			w.resume(first)
		}
	case rerun:
		r.work()
		r.forget()
	}
	r.work()
	return r
}

// forget starts a new log, as a new process would.
func (r *run) forget() {
	r.log.calls = nil
	for _, c := range r.clients {
		c.values = 0
	}
}

func (r *run) work() {
	for range rounds {
		var wg sync.WaitGroup
		for _, c := range r.clients {
			wg.Go(func() {
				for range steps {
					r.workload.step(c)
				}
			})
		}
		wg.Wait()
		// Redis serves dozens of calls in a millisecond. A log in milliseconds would
		// show them all as concurrent, and the search could take minutes.
		pause()
	}
	if r.workload.finish != nil {
		r.workload.finish(r.clients[0])
	}
}

// expectation is the right result for a run.
type expectation struct {
	// kind is the row of the tally.
	kind string
	code int
	// anomaly, if set, is the name that the report must give.
	anomaly string
	// keepsTotal is true for a violation that a bank's total does not show.
	keepsTotal bool
}

func (s *suite) checkLayouts(t *testing.T, r *run, want expectation) {
	require.NoError(t, r.log.err)
	for _, l := range r.workload.layouts {
		if l.onlyTotals && want.keepsTotal || l.onlyHealthy && want.code != valid {
			continue
		}
		t.Run(l.name, func(t *testing.T) {
			u := newUser(t, r.workload, r.from, l, r.log.calls)
			result, output, err := u.settle(t, want.code)
			s.results.add(want.kind, result)
			require.NoError(t, err, "go test -artifacts keeps the log\n%s", &u.transcript)
			if want.anomaly != "" && !l.onlyTotals {
				require.Contains(t, output, want.anomaly+":")
			}
		})
	}
}

// outcome says how a user got to the verdict on a log.
type outcome int

const (
	atOnce outcome = iota
	afterOneCommand
	unsettled
	wrong
	outcomes
)

// settle checks the log, and answers one question. The error is nil if that leads
// to the expected exit code.
func (u *user) settle(t *testing.T, want int) (result outcome, output string, err error) {
	code, output := u.check(t, nil)
	if code != valid && code != violation {
		flags, err := u.answers(t, output)
		if err != nil {
			return unsettled, output, err
		}
		result = afterOneCommand
		code, output = u.check(t, flags)
	}
	switch code {
	case want:
		return result, output, nil
	case valid, violation:
		return wrong, output, fmt.Errorf("wrong verdict: exit code %d", code)
	}
	return unsettled, output, fmt.Errorf("no verdict after one answer: exit code %d", code)
}

// tally counts the outcomes for each kind of run.
type tally struct {
	mu     sync.Mutex
	counts map[string]*[outcomes]int
}

func (y *tally) add(kind string, result outcome) {
	y.mu.Lock()
	defer y.mu.Unlock()
	if y.counts[kind] == nil {
		y.counts[kind] = new([outcomes]int)
	}
	y.counts[kind][result]++
}

func (y *tally) String() string {
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "\nruns\tlogs\tright at once\tafter one command\tnot settled\twrong")
	for _, kind := range []string{"healthy", "lagging replica", "read committed"} {
		if n := y.counts[kind]; n != nil {
			logs := n[atOnce] + n[afterOneCommand] + n[unsettled] + n[wrong]
			fmt.Fprintf(w, "%s\t%d\t%d\t%d\t%d\t%d\n", kind, logs, n[atOnce], n[afterOneCommand], n[unsettled], n[wrong])
		}
	}
	_ = w.Flush() // a builder does not fail
	return b.String()
}

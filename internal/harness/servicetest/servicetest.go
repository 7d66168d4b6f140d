// Package servicetest runs the description of a service from go test, for Tenet's
// own tests. These flags turn TestSimulated and TestInProcess into searches:
//
//	go test -tags extended ./internal/harness/services/counter -run Simulated -v -args -runs=20 -scenario=deaths -set=tuning=default
//	go test -tags extended ./internal/harness/services/counter -run Simulated -v -args -first=7 -runs=1 -scenario=deaths -log
package servicetest

import (
	"flag"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/tenet-go/tenet/internal/harness/contract"
	"github.com/tenet-go/tenet/internal/harness/inprocess"
	"github.com/tenet-go/tenet/internal/harness/methods"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/sample"
)

var (
	firstFlag    = flag.Uint64("first", 1, "the first seed of a search")
	runsFlag     = flag.Int("runs", 0, "search this many seeds of each scenario")
	scenarioFlag = flag.String("scenario", "", "only these scenarios, separated by commas")
	setFlag      = flag.String("set", "", "fixed settings, such as tuning=default,nodes=5")
	logFlag      = flag.Bool("log", false, "print the log of each run")
)

// runner makes one run.
type runner func(t *testing.T, scenario string, seed uint64, fixed service.Settings, log io.Writer) error

// Simulated runs each scenario in the simulator. It runs only with TENET_FULL=1.
func Simulated(t *testing.T, s *sim.System) {
	t.Helper()
	if *runsFlag == 0 {
		sample.Deep(t)
	}
	if testing.Short() {
		t.Skip("the simulator has no parallel goroutines for the race detector: run it without -short")
	}
	run := func(t *testing.T, scenario string, seed uint64, fixed service.Settings, log io.Writer) error {
		_, plan := checked(t, s, scenario, fixed).Draw(seed)
		r := s.Run(plan, log)
		if v := r.Violation; v != nil {
			return &contract.Failure{Promise: v.Promise, Property: v.Property, Message: v.Message}
		}
		return nil
	}
	search(t, append(contract.Scenarios(), sim.PlannedFaults), run)
}

// InProcess runs the scenario turmoil with real goroutines. A service that the
// simulator cannot run needs OnlyInProcess instead.
func InProcess(t *testing.T, d *service.Description) {
	t.Helper()
	search(t, []string{"turmoil"}, inProcess(d))
}

// OnlyInProcess is InProcess, and with TENET_FULL=1 it does what Simulated does.
func OnlyInProcess(t *testing.T, d *service.Description) {
	t.Helper()
	if !sample.Full() && *runsFlag == 0 {
		InProcess(t, d)
		return
	}
	search(t, contract.Scenarios(), inProcess(d))
}

// CallsEveryMethod checks a description that the given test files of its service have.
// Package systems checks all others.
func CallsEveryMethod(t *testing.T, d *service.Description, files ...string) {
	t.Helper()
	calls, err := methods.Load(files...)
	if err != nil {
		t.Fatal(err)
	}
	gaps, err := calls.Gaps(d)
	if err != nil {
		t.Fatal(err)
	}
	for _, gap := range gaps {
		t.Error(gap)
	}
}

func inProcess(d *service.Description) runner {
	return func(t *testing.T, scenario string, seed uint64, fixed service.Settings, log io.Writer) error {
		checked(t, &sim.System{Name: d.Name, Description: d, Settings: d.AllSettings()}, scenario, fixed)
		var kept strings.Builder // since the seed may not repeat the run
		if log == nil {
			log = &kept
		}
		o := inprocess.Run(t, d, scenario, seed, fixed, log)
		if o.Failure == nil {
			return nil
		}
		if *runsFlag == 0 {
			t.Log(kept.String())
		}
		return o.Failure
	}
}

// checked returns the search of a scenario. It ends the test if a flag is invalid.
func checked(t *testing.T, s *sim.System, scenario string, fixed service.Settings) *sim.Search {
	t.Helper()
	fixed["scenario"] = scenario
	search := &sim.Search{Systems: []*sim.System{s}, Settings: fixed}
	if err := search.Check(); err != nil {
		t.Fatal(err)
	}
	return search
}

// search runs each scenario from some seeds, and reports each failure.
func search(t *testing.T, scenarios []string, run runner) {
	t.Helper()
	first, runs := *firstFlag, *runsFlag
	if runs == 0 {
		if first, runs = sample.Seed(t), 1; sample.Full() {
			runs = 2
		}
	}
	if *scenarioFlag != "" {
		scenarios = strings.Split(*scenarioFlag, ",")
	}
	var log io.Writer
	if *logFlag {
		log = os.Stdout
	}
	for _, scenario := range scenarios {
		t.Run(scenario, func(t *testing.T) {
			for seed := first; seed < first+uint64(runs); seed++ {
				if err := run(t, scenario, seed, fixedSettings(), log); err != nil {
					t.Errorf("seed %d: %v", seed, err)
				}
			}
		})
	}
}

func fixedSettings() service.Settings {
	fixed := service.Settings{}
	for pair := range strings.SplitSeq(*setFlag, ",") {
		if name, value, ok := strings.Cut(pair, "="); ok {
			fixed[name] = value
		}
	}
	return fixed
}

package contract

import (
	"cmp"
	"log/slog"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/harness/firewall"
	"github.com/tenet-go/tenet/internal/harness/service"
)

// The bounds of the promises. The manual states them.
const (
	// callTimeout is the deadline of a probe, and deadlineSlack how late it may return.
	callTimeout, deadlineSlack = 2 * time.Second, time.Second
	// failoverBound is how long after a fault calls must succeed, and a node that
	// cannot serve must say so.
	failoverBound = 30 * time.Second
	// taskBound is how long an operator's task or the return of redundancy may take.
	taskBound = 2 * time.Minute
	// shutdownBound is the deadline of Shutdown, as in tenet.Wait.
	shutdownBound = 10 * time.Second
	// replaceDead is Config.ReplaceDead where replacement is switched on.
	replaceDead = 10 * time.Second
)

// Platform is a driver that can run scenarios.
type Platform interface {
	// Main returns the thread that calls Run.
	Main() service.Thread
	Net() *transporttest.Net
	// Firewall decides the dials of all processes.
	Firewall() *firewall.Firewall
	// Spawn returns a new process on a host of the network.
	Spawn(host string) *Program
	Elapsed() time.Duration
	Logf(format string, args ...any)
	// Stop ends the run at the caller's next wait.
	Stop()
}

// Program is a process of a Platform.
type Program struct {
	service.Thread
	Network transport.Network
	Logger  *slog.Logger
	Mount   func(*disktest.Disk) disk.Folder
	// Kill ends it, and closes its sockets.
	Kill func()
	// Usage returns its goroutines and the bytes that it has sent. It is nil if the
	// platform cannot count them.
	Usage func() (goroutines, sent int)
}

// Outcome is what a run has shown.
type Outcome struct {
	// Failure is the first, or nil.
	Failure *Failure
	// Demands counts the checks of each promise, and Faults the faults by kind.
	Demands map[service.Promise]int
	Faults  map[string]int
	// Operations counts the calls of clients, and Succeeded those without an error.
	Operations, Succeeded int
	// AmidFaults counts the successes from the first fault to the last checks.
	AmidFaults, Restarts int
}

// Failure is a broken promise.
type Failure struct {
	Promise           service.Promise
	Property, Message string
}

func (f *Failure) Error() string { return string(f.Promise) + ": " + f.Property + ": " + f.Message }

type scenario struct {
	name string
	// promise is broken if the service's checker fails in the scenario.
	promise service.Promise
	run     func(*trial)
	// weight is its share of a random search. It is low if runs are costly and alike.
	weight int
}

var scenarios = []scenario{
	{"turmoil", service.Consistent, (*trial).turmoil, 6},
	{"lasting-faults", service.Consistent, (*trial).lastingFaults, 6},
	{"wrong-disk", service.OneCluster, (*trial).wrongDisk, 2},
	{"scale-up", service.OneCluster, (*trial).scaleUp, 1},
	{"deaths", service.SelfHealing, (*trial).deaths, 2},
	{"dead-holder", service.Consistent, (*trial).deadHolder, 3},
	{"shutdown", service.Graceful, (*trial).rollingShutdown, 3},
	{"overload", service.Overload, (*trial).overload, 1},
	{"churn", service.Consistent, (*trial).churn, 1},
	{"large-data", service.Consistent, (*trial).largeData, 1},
	{"abandoned-calls", service.Consistent, (*trial).abandonedCalls, 1},
	{"operators", service.Operable, (*trial).operators, 3},
	{"addresses", service.Operable, (*trial).newAddresses, 2},
	{"restore", service.Operable, (*trial).restore, 3},
	{"repairs", service.Operable, (*trial).repairs, 3},
	// No seed draws these: another weight would change what all seeds draw.
	{"neighbor", service.OneCluster, (*trial).neighbor, 0},
	{"named-neighbor", service.OneCluster, (*trial).namedNeighbor, 0},
	{LongFaults, service.Consistent, (*trial).longFaults, 0},
	{NamedLongFaults, service.Consistent, (*trial).longFaults, 0},
}

// applies reports whether the service has the operations that the scenario needs.
func (t *trial) applies() bool {
	switch t.scenario.name {
	case "deaths":
		return t.d.Exempt[service.SelfHealing] == ""
	case "dead-holder":
		return t.work.Hold != nil
	case "large-data":
		return t.work.Fill != nil
	case "operators":
		return t.changeable()
	case "restore":
		return t.work.Backup != nil
	case "repairs":
		return t.d.Repair != nil && t.run.Consensus()
	case "named-neighbor":
		return t.d.Named && t.run.Consensus()
	case LongFaults: // only the simulator can pause a process, and is fast enough
		return t.Scheduler != nil
	case NamedLongFaults:
		return t.Scheduler != nil && t.d.Named && t.run.Consensus()
	}
	return true
}

// Scenarios returns the names of the scenarios.
func Scenarios() (names []string) {
	for _, s := range scenarios {
		names = append(names, s.name)
	}
	return names
}

// DrawScenario returns the name of a random scenario.
func DrawScenario(r *rand.Rand) string {
	var lots []string
	for _, s := range scenarios {
		lots = append(lots, slices.Repeat([]string{s.name}, s.weight)...)
	}
	return lots[r.IntN(len(lots))]
}

// Size returns the number of nodes, as near to the wanted one as a scenario allows.
// Smaller clusters tolerate no fault, and larger ones only cost more.
func Size(d *service.Description, scenario string, wanted int) int {
	least := 3
	if scenario == "deaths" { // of two nodes
		least = 5
	}
	return cmp.Or(d.MinNodes, min(max(wanted, least), 5))
}

// Settings are those of a scenario, besides those of its service.
var Settings = []service.Setting{
	service.Choice("tuning", "default drawn"),
	// The least length of the scenario churn, or of the first of the long faults.
	{Name: "age", Values: []string{"0s"}, OnRequest: []string{"10m", "1h", "2h", "6h", "27h"}},
}

// largestSegment replaces the default size of a log segment, the one default that no
// scenario has: each node would fill 128 MiB of memory with zeros.
const largestSegment = "262144"

// Run runs a scenario in the platform's main thread. It fills in o as it goes, since
// it does not return after Platform.Stop.
func Run(p Platform, d *service.Description, name string, settings service.Settings, o *Outcome) {
	if t := prepare(p, d, name, settings, o); t.applies() {
		t.scenario.run(t)
		t.finish()
	}
}

// Applies reports whether a service has the operations that a scenario needs.
// Otherwise Run returns at once, without a demand. It starts no node.
func Applies(p Platform, d *service.Description, name string, settings service.Settings) bool {
	return prepare(p, d, name, settings, &Outcome{}).applies()
}

func prepare(p Platform, d *service.Description, name string, settings service.Settings, o *Outcome) *trial {
	o.Demands, o.Faults = map[service.Promise]int{}, map[string]int{}
	settings = maps.Clone(settings)
	settings["scenario"] = name
	for _, s := range d.AllSettings() {
		if s.Tuning && settings.Setting("tuning") == "default" {
			settings[s.Name] = ""
		}
	}
	settings["segment-bytes"] = cmp.Or(settings["segment-bytes"], largestSegment)
	if d.MembershipFor != nil {
		d = new(*d)
		d.Membership = d.MembershipFor(settings)
	}
	s := scenarios[slices.Index(Scenarios(), name)]
	return newTrial(p, d, s, settings, o, "")
}

package service

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tenet-go/tenet/recovery"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

// Setting is a choice that the seed makes. The first value is the plainest, and a
// value that is repeated is more likely.
type Setting struct {
	Name   string
	Values []string
	// OnRequest are further values, which no seed draws.
	OnRequest []string
	// Tuning says that it overrides a default of the service. In a run at default
	// settings, it has the value "", which reads as 0 or off.
	Tuning bool
}

// Choice returns a setting whose values are separated by spaces.
func Choice(name, values string) Setting { return Setting{Name: name, Values: strings.Fields(values)} }

// Tuning is Choice for a setting that overrides a default of the service.
func Tuning(name, values string) Setting {
	return Setting{Name: name, Values: strings.Fields(values), Tuning: true}
}

// Nodes is Choice for the size of the cluster. It adds the sizes up to 7 on request,
// for the long checks: the cost of a run grows with the square of its nodes.
func Nodes(drawn string) Setting {
	nodes := Choice("nodes", drawn)
	for _, size := range strings.Fields("1 2 3 4 5 6 7") {
		if !slices.Contains(nodes.Values, size) {
			nodes.OnRequest = append(nodes.OnRequest, size)
		}
	}
	return nodes
}

// CommonSettings are those of every service.
var CommonSettings = []Setting{
	Nodes(strings.Repeat("3 ", 18) + "1 2 4 5 5"),
	Tuning("election-timeout", "1s 1s 300ms 300ms"),
	Choice("latency", "500us 500us 50us 5ms 20ms"), // at most, one way
	Choice("sync", "1ms 1ms 50us 10ms"),            // at most
	Choice("lag", "0s 0s 1ms 20ms"),                // of one goroutine in a hundred
	Choice("drift", "0 0 1 4"),                     // in percent
	Tuning("segment-bytes", "262144 1024 4096 4096 32768"),
	Choice("clients", "1 1 1 2 3"),                        // in each process that has some
	Choice("think", "600ms 600ms 600ms 200ms 200ms 60ms"), // at most, between two operations
}

// LogSettings are those of a service on package replicated.
var LogSettings = []Setting{
	Tuning("log", "raft raft raft raft multipaxos multipaxos multipaxos primary-backup chain replay"),
	Tuning("leases", "off on"),
	Tuning("quiet", "off off on"),
	Tuning("snapshot-bytes", "2048 1 256 256 16384 1048576"),
	Tuning("sessions", "10000 10000 10000 12 3"),
	Tuning("outstanding", "4096 4096 1 4"),
}

// AvoidThrashing keeps a seed from giving a scenario both too few sessions and few
// outstanding commands. The clients then evict each other's sessions after nearly every
// command, and the scenario's ordinary load is an overload, in which it cannot demand
// that calls succeed. Planned faults keep the combination, and so does a run that fixes both.
func AvoidThrashing(settings, fixed Settings) {
	const tooFewSessions, ampleSessions, ampleOutstanding = "3", "10000", "4096"
	if settings["sessions"] != tooFewSessions {
		return
	}
	if outstanding := settings["outstanding"]; outstanding == "" || outstanding == ampleOutstanding {
		return
	}
	if fixed["outstanding"] == "" {
		settings["outstanding"] = ampleOutstanding
	} else if fixed["sessions"] == "" {
		settings["sessions"] = ampleSessions
	}
}

// Merge concatenates lists of settings. A setting replaces an earlier one of its name.
func Merge(lists ...[]Setting) (all []Setting) {
	for _, later := range slices.Concat(lists...) {
		all = append(slices.DeleteFunc(all, func(s Setting) bool { return s.Name == later.Name }), later)
	}
	return all
}

// AllSettings returns the settings of the service, the shared ones included.
func (d *Description) AllSettings() []Setting {
	if d.OnLog {
		return Merge(CommonSettings, LogSettings, d.Settings)
	}
	return Merge(CommonSettings, d.Settings)
}

// Defaults returns the service's default settings, with the plainest of each other choice.
func (d *Description) Defaults() Settings {
	settings := Settings{}
	for _, s := range d.AllSettings() {
		if settings[s.Name] = s.Values[0]; s.Tuning {
			settings[s.Name] = ""
		}
	}
	return settings
}

// Config returns the part of a node's configuration that the settings decide.
func (d *Description) Config(s Settings) replicated.Config {
	if d.OnLog {
		return s.LogConfig()
	}
	return replicated.Config{SegmentBytes: int64(s.Int("segment-bytes"))}
}

// Settings has the value of each setting in one run.
type Settings map[string]string

// Setting returns the value of a setting.
func (s Settings) Setting(name string) string {
	value, ok := s[name]
	if !ok {
		panic("the service has not declared the setting " + name)
	}
	return value
}

// Int returns a setting whose values are numbers.
func (s Settings) Int(name string) int { return must(strconv.Atoi(cmp.Or(s.Setting(name), "0"))) }

// Duration returns a setting whose values are durations.
func (s Settings) Duration(name string) time.Duration {
	return must(time.ParseDuration(cmp.Or(s.Setting(name), "0")))
}

// Bool returns a setting whose values are "off" and "on".
func (s Settings) Bool(name string) bool { return s.Setting(name) == "on" }

// Election returns the election timeout that is in effect.
func (s Settings) Election() time.Duration {
	return cmp.Or(s.Duration("election-timeout"), time.Second)
}

// Consensus reports whether the log, if there is one, can change members and be
// repaired. The recovery strategies cannot.
func (s Settings) Consensus() bool {
	_, err := replicated.LogNamed(cmp.Or(s["log"], "raft"))
	return err == nil
}

// LogConfig returns the configuration that LogSettings decide.
func (s Settings) LogConfig() replicated.Config {
	name := cmp.Or(s.Setting("log"), "raft")
	log, err := replicated.LogNamed(name)
	if err != nil {
		log = recovery.Strategy(name).Log(nil)
	}
	config := replicated.Config{
		Log: log, ElectionTimeout: s.Duration("election-timeout"),
		Leases: s.Bool("leases") && s.Consensus(), Quiet: s.Bool("quiet") && name == "raft",
		SnapshotBytes: int64(s.Int("snapshot-bytes")), SegmentBytes: int64(s.Int("segment-bytes")),
	}
	if s.Int("sessions") > 0 {
		config.Limits = rsm.Limits{Sessions: uint64(s.Int("sessions")), Outstanding: uint64(s.Int("outstanding")), Idle: replicated.DefaultLimits.Idle}
		if s["session-idle"] != "" { // which only some services declare
			config.Limits.Idle = uint64(s.Duration("session-idle").Milliseconds())
		}
	}
	return config
}

// must is for mistakes in a description.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

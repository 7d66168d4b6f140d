package choose

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Backend is a server in a pool.
type Backend struct {
	// Address identifies the backend.
	Address string
	// Weight is the backend's capacity relative to the others. 0 means 1.
	Weight uint8
	// Zone is the backend's availability zone. See Config.Zone.
	Zone string
}

// Policy is an algorithm that picks one of the serving backends.
type Policy uint8

// The policies. Package balance describes them.
const (
	RoundRobin Policy = iota
	WeightedRoundRobin
	LeastRequests
	PowerOfTwo
	PeakEWMA
	BoundedHash
	Rendezvous
	Maglev
)

var policyNames = []string{
	"round-robin", "weighted-round-robin", "least-requests", "power-of-two", "peak-ewma", "bounded-hash", "rendezvous", "maglev",
}

// Keyed reports whether the policy uses a request's hash key.
func (p Policy) Keyed() bool { return p >= BoundedHash }

// String returns a name such as "peak-ewma".
func (p Policy) String() string {
	if p > Maglev {
		return fmt.Sprintf("Policy(%d)", p)
	}
	return policyNames[p]
}

// MarshalText returns the name of the policy.
func (p Policy) MarshalText() ([]byte, error) { return []byte(p.String()), nil }

// UnmarshalText parses the name of a policy, for flags and JSON.
func (p *Policy) UnmarshalText(name []byte) error {
	i := slices.Index(policyNames, string(name))
	if i < 0 {
		return fmt.Errorf("balance: policy %q: expected one of %s", name, strings.Join(policyNames, ", "))
	}
	*p = Policy(i)
	return nil
}

// Config holds the settings of a pool. The zero value is valid.
type Config struct {
	Policy Policy
	// SlowStart is the time over which an added, readmitted or recovered backend
	// ramps up from 10% to 100% of its share. 0 disables slow start.
	SlowStart time.Duration
	// Zone is the caller's zone. Requests stay in this zone while at least 70% of
	// its weight is serving, and otherwise go to all zones. "" ignores zones.
	Zone string

	// EjectAfter is the number of consecutive failures that eject a backend. 0
	// means 5, and a negative number disables ejection.
	EjectAfter int
	// EjectFor is the base duration of an ejection. 0 means 10 seconds. The n-th
	// ejection since the last success lasts n times as long.
	EjectFor time.Duration
	// MaxEjectFor limits the duration of an ejection. 0 means 10 times EjectFor.
	MaxEjectFor time.Duration
	// MaxEjectedPercent limits the percentage of backends that are ejected at the
	// same time, rounded down. 0 means 50. Even at 100, one backend remains.
	MaxEjectedPercent int

	// RetryPercent is the budget of retries. Those that do not succeed are limited
	// to this percentage of the requests, after a reserve of 100 retries. 0 means
	// 20, and a negative number disables retries. It does not apply to gRPC, which
	// makes its own retries.
	RetryPercent int

	// Decay is the time constant of PeakEWMA's average. 0 means 10 seconds.
	Decay time.Duration
	// LoadFactor limits a backend's open requests under BoundedHash, as a
	// multiple of its fair share. It must be at least 1; 0 means 1.25. With a
	// larger factor, fewer requests spill over to other backends.
	LoadFactor float64
	// Seed seeds all random choices. Processes with the same seed pick the same
	// backends in the same order, so package balance replaces 0 with a random
	// seed. The seed does not affect the mapping of keys to backends.
	Seed uint64
}

// longest bounds the durations of a Config, so that sums cannot overflow.
const longest = 365 * 24 * time.Hour

// complete fills in the defaults, or lists the invalid fields.
func (c Config) complete() (Config, error) {
	var wrong []error
	expect := func(ok bool, name string, value any, expected string) {
		if !ok {
			wrong = append(wrong, fmt.Errorf("balance: %s is %v, expected %s", name, value, expected))
		}
	}
	duration := func(name string, d time.Duration) { expect(d >= 0 && d <= longest, name, d, "0 to a year") }
	duration("SlowStart", c.SlowStart)
	duration("EjectFor", c.EjectFor)
	duration("MaxEjectFor", c.MaxEjectFor)
	duration("Decay", c.Decay)

	c.EjectAfter = cmp.Or(c.EjectAfter, 5)
	c.EjectFor = cmp.Or(c.EjectFor, 10*time.Second)
	expect(c.MaxEjectFor <= 0 || c.MaxEjectFor >= c.EjectFor, "MaxEjectFor", c.MaxEjectFor, "at least EjectFor, "+c.EjectFor.String())
	c.MaxEjectFor = cmp.Or(c.MaxEjectFor, 10*c.EjectFor)
	c.MaxEjectedPercent = cmp.Or(c.MaxEjectedPercent, 50)
	c.RetryPercent = cmp.Or(c.RetryPercent, 20)
	c.Decay = cmp.Or(c.Decay, 10*time.Second)
	c.LoadFactor = cmp.Or(c.LoadFactor, 1.25)

	expect(c.Policy <= Maglev, "Policy", c.Policy, "one of "+strings.Join(policyNames, ", "))
	expect(c.MaxEjectedPercent > 0 && c.MaxEjectedPercent <= 100, "MaxEjectedPercent", c.MaxEjectedPercent, "0 to 100")
	expect(c.RetryPercent <= 100, "RetryPercent", c.RetryPercent, "at most 100")
	expect(c.LoadFactor >= 1, "LoadFactor", c.LoadFactor, "at least 1")
	return c, errors.Join(wrong...)
}

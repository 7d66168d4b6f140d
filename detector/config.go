package detector

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/detector/estimate"
	"github.com/tenet-go/tenet/machine"
)

// Config configures failure detection. All members of a group must use the same
// values, except for Members.
type Config struct {
	// Members lists the initial members, with or without this node. They are
	// assumed alive until they fail to respond. The node learns of further
	// members from the initial ones.
	Members []machine.NodeID
	// Heartbeats selects all-to-all heartbeats and their estimator:
	// estimate.Fixed, Chen or Phi. Heartbeats suit groups of up to about 50
	// members. Nil selects SWIM probes, which suit any size. Leave the Interval
	// of Chen and Phi at 0; they use Config.Interval.
	Heartbeats estimate.Settings
	// Interval is the time between probes or heartbeats. It must be at least 1
	// ms; 0 means 1 s.
	Interval time.Duration
	// AckTimeout is how long a node waits for an Ack before it starts an indirect
	// probe. 0 means a third of Interval. It should exceed the round-trip time,
	// or every probe also becomes an indirect one.
	AckTimeout time.Duration
	// Relays is the number of members that take part in an indirect probe. 0
	// means 3.
	Relays int
	// Suspicion is the time, in intervals, that a suspect has to refute a
	// suspicion before it is declared dead. 0 selects the default: 2 in groups of
	// up to 8 members, and 1 in larger groups. In larger groups the timeout
	// starts longer, and drops to this value as other members confirm the
	// suspicion. Above 10 members the timeout is multiplied by log10 of the group
	// size, because updates spread more slowly. A lower value detects crashes
	// sooner, with more false positives.
	Suspicion int
	// Tolerance is the maximum factor by which an overloaded or badly connected
	// node lengthens its timeouts (Lifeguard's local health multiplier). 0 means
	// 8, and 1 keeps the timeouts fixed.
	Tolerance int
	// MaxDeparted is how many members that are dead or have left a node remembers.
	// Beyond that it forgets the earliest, and takes it for new if it returns. It
	// must be at least 8. 0 means no limit, but 1,000 in a detector/group that
	// lets members join.
	MaxDeparted int
}

// Limits of the settings.
const (
	leastInterval  = time.Millisecond
	mostInterval   = time.Hour
	mostRelays     = 16
	mostSuspicion  = 1000
	mostTolerance  = 64
	mostConfigured = 1 << 20
)

// ErrConfig is wrapped by every error of [New].
var ErrConfig = errors.New("detector: invalid configuration")

// settings are those of a valid Config, with defaults filled in.
type settings struct {
	Config
	method *estimate.Method // nil for probes
}

func (c Config) complete() (*settings, error) {
	var wrong []error
	check := func(name string, value, most int) {
		if value < 0 || value > most {
			wrong = append(wrong, fmt.Errorf("%s is %d, expected 0 to %d", name, value, most))
		}
	}
	for _, d := range []struct {
		name        string
		time, least time.Duration
	}{{"Interval", c.Interval, leastInterval}, {"AckTimeout", c.AckTimeout, leastInterval / 10}} {
		if d.time != 0 && (d.time < d.least || d.time > mostInterval) {
			wrong = append(wrong, fmt.Errorf("%s is %v, expected %v to %v, or 0 for the default", d.name, d.time, d.least, mostInterval))
		}
	}
	check("Relays", c.Relays, mostRelays)
	check("Suspicion", c.Suspicion, mostSuspicion)
	check("Tolerance", c.Tolerance, mostTolerance)
	check("the number of Members", len(c.Members), mostConfigured)
	if c.MaxDeparted != 0 && c.MaxDeparted < whole { // so a large group never becomes small
		wrong = append(wrong, fmt.Errorf("MaxDeparted is %d, expected 0 or at least %d", c.MaxDeparted, whole))
	}
	if c.Interval == 0 {
		c.Interval = time.Second
	}
	if c.AckTimeout == 0 {
		c.AckTimeout = c.Interval / 3
	}
	if c.AckTimeout > c.Interval {
		wrong = append(wrong, fmt.Errorf("AckTimeout is %v, expected at most Interval, which is %v", c.AckTimeout, c.Interval))
	}
	c.Relays, c.Tolerance = orElse(c.Relays, 3), orElse(c.Tolerance, 8)
	c.Members = slices.Clone(c.Members)
	slices.Sort(c.Members)
	c.Members = slices.Compact(c.Members)
	s := &settings{Config: c}
	if c.Heartbeats != nil {
		var err error
		if s.method, err = judge(c.Heartbeats, c.Interval); err != nil {
			wrong = append(wrong, err)
		}
	}
	if len(wrong) > 0 {
		return nil, fmt.Errorf("%w: %w", ErrConfig, errors.Join(wrong...))
	}
	return s, nil
}

// judge returns the estimator for heartbeats that are sent at this interval. It
// rejects settings that would suspect a member that is never late.
func judge(s estimate.Settings, interval time.Duration) (*estimate.Method, error) {
	var err error
	switch method := s.(type) {
	case estimate.Fixed:
		if method.Timeout > 0 && method.Timeout <= interval {
			err = fmt.Errorf("the Timeout of Heartbeats is %v, expected more than Interval, which is %v: "+
				"every member would be suspected before its next heartbeat", method.Timeout, interval)
		}
	case estimate.Chen:
		method.Interval, err = sameInterval(method.Interval, interval)
		s = method
	case estimate.Phi:
		method.Interval, err = sameInterval(method.Interval, interval)
		s = method
	default:
		err = fmt.Errorf("the type of Heartbeats is %T, expected estimate.Fixed, Chen or Phi", s)
	}
	if err != nil {
		return nil, err
	}
	return estimate.New(s)
}

func sameInterval(expected, sent time.Duration) (time.Duration, error) {
	if expected != 0 && expected != sent {
		return 0, fmt.Errorf("the Interval of Heartbeats is %v, expected 0 or the Interval of the detector, which is %v: members send heartbeats at that interval", expected, sent)
	}
	return sent, nil
}

func orElse(n, byDefault int) int {
	if n == 0 {
		return byDefault
	}
	return n
}

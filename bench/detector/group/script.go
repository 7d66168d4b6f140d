// Package group has what both detectors are given, and what is measured: the
// members of a group, the network between them, and their failures.
package group

import (
	"math"
	"math/rand/v2"
	"time"
)

// Script says what happens to a group. All times are since its begin.
type Script struct {
	// Members are numbered from 0. They all start in the first second.
	Members int
	// Seed chooses delays, losses, and who fails.
	Seed uint64
	// Delay is how long each message takes. Jitter is the mean of what is added,
	// which is distributed exponentially.
	Delay, Jitter time.Duration
	// Loss is the rate of packets that are lost. Streams send them again after 200 ms,
	// then 400 ms and so on, and keep their order.
	Loss float64
	// Quiet is when the measurement begins: by then, everyone should know
	// everyone.
	Quiet time.Duration
	// Crashes is how many members crash, one every Gap from Quiet on. The
	// measurement ends a Gap after the last one.
	Crashes int
	Gap     time.Duration
	// Killed says that the host of a crashed member reports its ports as closed.
	// Otherwise it is silent.
	Killed bool
	// Stalls is the share of members that stall again and again, each for about Stall
	// and then not for about Pause: what they send and what comes waits meanwhile,
	// as with Lifeguard's anomalies. They do not crash.
	Stalls       float64
	Stall, Pause time.Duration
}

// End returns when the measurement ends.
func (s *Script) End() time.Duration { return s.Quiet + time.Duration(max(s.Crashes, 1))*s.Gap }

// Crash is the crash of a member.
type Crash struct {
	Member int
	At     time.Duration
}

// Faults are the failures of a script.
type Faults struct {
	Crashes []Crash
	// Stalls has the times at which each member stalls, and at which it continues, in
	// turn.
	Stalls [][]time.Duration
}

// Faults returns the failures. The same script has the same.
func (s *Script) Faults() Faults {
	rng := rand.New(rand.NewPCG(s.Seed, 1))
	order := rng.Perm(s.Members)
	f := Faults{Stalls: make([][]time.Duration, s.Members)}
	for i := range s.Crashes {
		at := s.Quiet + time.Duration(i)*s.Gap + time.Duration(rng.Int64N(int64(time.Second)))
		f.Crashes = append(f.Crashes, Crash{order[i], at})
	}
	for _, member := range order[s.Members-int(math.Round(s.Stalls*float64(s.Members))):] {
		for at := s.Quiet; ; {
			at += time.Duration((0.5 + rng.Float64()) * float64(s.Pause))
			if at >= s.End() {
				break
			}
			end := at + time.Duration((0.5+rng.Float64())*float64(s.Stall))
			f.Stalls[member] = append(f.Stalls[member], at, end)
			at = end
		}
	}
	return f
}

// Network decides what happens to messages. It is not safe for concurrent use.
type Network struct {
	script *Script
	faults Faults
	rng    *rand.Rand
	// last is when the last message of a stream arrives, by its ends. It is only kept
	// if messages are lost.
	last map[[2]int]time.Duration
}

// NewNetwork returns the network of a script.
func NewNetwork(s *Script) *Network {
	return &Network{s, s.Faults(), rand.New(rand.NewPCG(s.Seed, 2)), map[[2]int]time.Duration{}}
}

// Crashes returns the crashes, in their order.
func (n *Network) Crashes() []Crash { return n.faults.Crashes }

// Datagram returns when a datagram arrives, and whether it does.
func (n *Network) Datagram(now time.Duration, from, to int) (at time.Duration, arrives bool) {
	at = n.released(from, now) + n.delay()
	return n.released(to, at), n.rng.Float64() >= n.script.Loss
}

// Stream returns when a message arrives that is sent through a stream.
func (n *Network) Stream(now time.Duration, from, to int) (at time.Duration) {
	at = n.released(from, now)
	for again := retransmission; n.rng.Float64() < n.script.Loss; again *= 2 {
		at += again
	}
	at += n.delay()
	if n.script.Loss > 0 {
		at = max(at, n.last[[2]int{from, to}])
		n.last[[2]int{from, to}] = at
	}
	return n.released(to, at)
}

// retransmission is the least time after which TCP on Linux sends a packet again.
const retransmission = 200 * time.Millisecond

func (n *Network) delay() time.Duration {
	return n.script.Delay + time.Duration(n.rng.ExpFloat64()*float64(n.script.Jitter))
}

// released returns when a member next sends or receives, from now on.
func (n *Network) released(member int, now time.Duration) time.Duration {
	stalls := n.faults.Stalls[member]
	for i := 0; i < len(stalls) && stalls[i] <= now; i += 2 {
		if now < stalls[i+1] {
			return stalls[i+1]
		}
	}
	return now
}

// Package firewall injects the network faults that do not hit a link as a whole, for
// Tenet's own tests: those of opening connections, and of one kind of connection.
package firewall

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"syscall"

	"github.com/tenet-go/tenet/internal/sched"
)

// Action is what a rule does. Its text continues the name of a host.
type Action string

// All actions but Drop hit dials, and leave open connections alone.
const (
	Refuse      Action = "is refused"
	Ignore      Action = "gets no answer"
	FailLookup  Action = "gets an error from DNS"
	StallLookup Action = "gets no answer from DNS"
	// Drop loses the bytes of a connection in one direction, from some write on.
	Drop Action = "loses bytes"
)

// Rule is one fault.
type Rule struct {
	Action Action
	// From is the host that dials or sends, and To the other one. "" is any host.
	From, To string
	// Drop begins with the first transfer of more than Above bytes on a connection
	// of that Purpose. So it can spare the handshake, as a wrong MTU does.
	Purpose, Above int
	// Forever leaves connections between nodes broken after the rule is removed. Their ends
	// must notice that by themselves. A client relies on the kernel's timeout for lost
	// requests, which is not simulated, so its connection is reset nevertheless.
	Forever bool
}

func (r Rule) String() string {
	name := func(host string) string {
		if host == "" {
			return "any host"
		}
		return host
	}
	if r.Action == Drop {
		return fmt.Sprintf("%s %s to %s, above %d, on connections for %s (for ever: %t)",
			name(r.From), r.Action, name(r.To), r.Above, purposes[r.Purpose], r.Forever)
	}
	return fmt.Sprintf("%s %s when it dials %s", name(r.From), r.Action, name(r.To))
}

// OneWay returns a rule under which a host cannot open connections, or cannot accept any.
func OneWay(r *rand.Rand, host string) Rule {
	return around(r, host, Rule{Action: []Action{Refuse, Ignore}[r.IntN(2)]})
}

// BadDNS returns a rule under which the lookups of a host fail or time out.
func BadDNS(r *rand.Rand, host string) Rule {
	return Rule{Action: []Action{FailLookup, StallLookup}[r.IntN(2)], From: host}
}

// BlackHole returns a rule that hits one direction of one kind of a host's connections.
func BlackHole(r *rand.Rand, host string) Rule {
	const handshake = 256 // bytes, at most
	return around(r, host, Rule{Action: Drop, Purpose: r.IntN(len(purposes)), Above: handshake * r.IntN(2)})
}

func around(r *rand.Rand, host string, rule Rule) Rule {
	if r.IntN(2) == 0 {
		rule.From = host
	} else {
		rule.To = host
	}
	return rule
}

// Firewall has the rules of a network. The zero value has none.
type Firewall struct {
	mu      sync.Mutex
	rules   []*active
	removed sched.Notifier
}

type active struct {
	Rule
	hit bool
	// broken are the connections that have lost bytes.
	broken []*conn
}

// Add puts a rule into effect until remove is called, which reports whether it has
// hit anything. TCP cannot go on after a gap, so remove resets the connections that
// have lost bytes, except as Rule.Forever says.
func (f *Firewall) Add(rule Rule) (remove func() (hit bool)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	added := &active{Rule: rule}
	f.rules = append(f.rules, added)
	return func() bool {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.rules = slices.DeleteFunc(f.rules, func(r *active) bool { return r == added })
		for _, c := range added.broken {
			if !added.Forever || added.Purpose == forClients {
				c.reset()
			}
		}
		f.removed.Notify()
		return added.hit
	}
}

func (r Rule) covers(from, to string) bool {
	return from != to && (r.From == "" || r.From == from) && (r.To == "" || r.To == to)
}

// Dialer opens the connections of a host.
type Dialer interface {
	Dial(ctx context.Context, address string) (net.Conn, error)
}

// Dial is the Dial of a host under the rules. s is that of the calling process.
func (f *Firewall) Dial(ctx context.Context, s *sched.Scheduler, from string, dialer Dialer, address string) (net.Conn, error) {
	to, _, _ := net.SplitHostPort(address) // the dialer reports a bad address
	if err := f.admit(ctx, s, from, to); err != nil {
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: err}
	}
	opened, err := dialer.Dial(ctx, address)
	if err != nil {
		return nil, err
	}
	if action, _ := f.judgeDial(s, from, to); action != "" { // a rule was added meanwhile
		_ = opened.Close() // nothing was written
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: syscall.ECONNRESET}
	}
	return &conn{Conn: opened, firewall: f, local: from, remote: to, purpose: unknown}, nil
}

// admit returns nil once no rule holds up a dial.
func (f *Firewall) admit(ctx context.Context, s *sched.Scheduler, from, to string) error {
	for {
		action, removed := f.judgeDial(s, from, to)
		switch action {
		case "":
			return nil
		case Refuse:
			return syscall.ECONNREFUSED
		case FailLookup:
			return &net.DNSError{Err: "server misbehaving", Name: to, IsTemporary: true}
		}
		select {
		case <-sched.Case(s, removed):
		case <-sched.Wait(s, ctx.Done()):
			if action == StallLookup {
				return &net.DNSError{UnwrapErr: ctx.Err(), Err: "i/o timeout", Name: to, IsTimeout: true, IsTemporary: true}
			}
			return ctx.Err()
		}
	}
}

// judgeDial returns the action of the first rule for a dial, or "". The channel is
// closed when any rule is removed.
func (f *Firewall) judgeDial(s *sched.Scheduler, from, to string) (Action, <-chan struct{}) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, r := range f.rules {
		if r.Action != Drop && r.covers(from, to) {
			r.hit = true
			return r.Action, f.removed.Next(s)
		}
	}
	return "", nil
}

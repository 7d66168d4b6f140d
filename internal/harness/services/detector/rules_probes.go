package detector

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/internal/harness/services/steps"
	"github.com/tenet-go/tenet/machine"
)

// probeRules are the rules of SWIM and Lifeguard.
type probeRules struct {
	*rules
	probe probe
	// skipped counts the probes since that of each running member.
	skipped map[machine.NodeID]int
	// rumors has the members whose changes a large group has yet to be told.
	rumors []machine.NodeID
}

// probe is the latest one. Its target is zero if there is none, or if it must not fail.
type probe struct {
	target detector.Member
	at     time.Duration
	begun  time.Time
	// indirect says that its AckTimer has fired, and witnessed that a relay has responded.
	indirect, witnessed bool
}

func (r *probeRules) resume(gap time.Duration) {
	if r.paused(gap) {
		r.probe = probe{}
	}
}

func (r *probeRules) check(in machine.Input, out *machine.Output) (err error) {
	switch in := in.(type) {
	case machine.Receive:
		err = cmp.Or(r.checkNews(newsOf(in)), r.checkResponse(in, out))
	case machine.Fire:
		switch in.Timer.(type) {
		case detector.ProbeTimer:
			err = cmp.Or(r.checkAccusation(), r.checkStrain(out), r.checkTarget(out))
		case detector.AckTimer:
			err = r.checkRelays(out)
		}
	}
	return cmp.Or(err, r.checkGossip(out))
}

func (r *probeRules) checkNews(news []detector.News) error {
	for _, n := range news {
		old, m := r.before.member(n.ID), r.after.member(n.ID)
		if want := newest(old, news); n.ID != r.ID && m != want {
			return fmt.Errorf("%v, but the newest update is that %v", m, want)
		}
		if m != old && m.Status == detector.Alive && m.ID == r.probe.target.ID {
			r.probe = probe{}
		}
	}
	return nil
}

func (r *probeRules) checkResponse(in machine.Receive, out *machine.Output) error {
	served := true
	switch m := in.Message.(type) {
	case detector.Ping:
		served = steps.Sends[detector.Ack](out, in.From)
	case detector.Ask:
		served = steps.Sends[detector.Ack](out, in.From) && steps.Sends[detector.Ping](out, m.Target)
	case detector.Ack:
		switch {
		case m.For != 0:
			served = steps.Sends[detector.Ack](out, m.For)
		case m.At != r.probe.at:
		case cmp.Or(m.Of, in.From) == r.probe.target.ID:
			if r.onTime() && r.after.member(r.probe.target.ID) == r.probe.target {
				r.strain = max(r.strain-1, 0)
			}
			r.probe = probe{}
		case r.probe.indirect:
			r.probe.witnessed = true
		}
	}
	if !served {
		return fmt.Errorf("it receives %v from %d, and sends only %v", in.Message, in.From, out.Sends)
	}
	return nil
}

// onTime reports whether the member cannot have dropped the probe because of a pause.
func (r *probeRules) onTime() bool { return r.Process.Since(r.probe.begun) < r.period*5/4 }

// checkAccusation checks that exactly the target of a failed probe becomes suspect.
func (r *probeRules) checkAccusation() error {
	for _, m := range r.after.Members {
		switch accused := m != r.before.member(m.ID); {
		case accused && m.ID != r.probe.target.ID:
			return fmt.Errorf("%v, but it has failed no probe", m)
		case m == r.probe.target && m.Status == detector.Alive && r.onTime():
			return fmt.Errorf("%v, but it has failed a probe", m)
		}
	}
	return nil
}

// checkStrain checks that a member slows down only for a cause, and within Config.Tolerance.
func (r *probeRules) checkStrain(out *machine.Output) error {
	if r.probe.indirect && !r.probe.witnessed {
		r.strain++
	}
	most := min(r.strain, cmp.Or(r.settings.Int("tolerance"), 8)-1)
	for strain := range most + 1 {
		if r.Timers[detector.ProbeTimer{Strain: uint8(strain)}] {
			r.strain, r.period = strain, time.Duration(1+strain)*r.interval
			return nil
		}
	}
	return fmt.Errorf("it sets the timers %v, expected the next probe with a strain of at most %d", out.Timers, most)
}

// checkTarget checks that each running member is probed once in a round.
func (r *probeRules) checkTarget(out *machine.Output) error {
	r.probe = probe{}
	for _, s := range out.Sends {
		if ping, is := s.Message.(detector.Ping); is && r.after.member(s.To).Status <= detector.Suspect {
			r.probe = probe{target: r.after.member(s.To), at: ping.At, begun: r.Process.Now()}
		}
	}
	for _, m := range r.after.Members {
		r.skipped[m.ID]++
		if m.ID == r.ID || m == r.probe.target || m.Status > detector.Suspect {
			r.skipped[m.ID] = 0
		}
		if r.skipped[m.ID] >= len(r.after.Members) {
			return fmt.Errorf("%v, but %d probes have skipped it", m, r.skipped[m.ID])
		}
	}
	if r.probe.target.ID != 0 && len(r.after.Members) > 2 {
		return r.Needs(detector.AckTimer{Strain: uint8(r.strain)}, "an indirect probe")
	}
	return nil
}

// checkRelays checks that all live members of a small group take part in an indirect probe.
func (r *probeRules) checkRelays(out *machine.Output) error {
	if r.probe.target.ID == 0 {
		return nil
	}
	r.probe.indirect = true
	for _, m := range r.after.Members {
		relay := m.Status == detector.Alive && m.ID != r.ID && m.ID != r.probe.target.ID
		if relay && len(r.after.Members) <= smallGroup && !steps.Sends[detector.Ask](out, m.ID) {
			return fmt.Errorf("%v, but is no relay for the probe of %d", m, r.probe.target.ID)
		}
	}
	return nil
}

// checkGossip checks that a member of a large group passes on each change.
func (r *probeRules) checkGossip(out *machine.Output) error {
	if len(r.before.Members) <= smallGroup {
		return nil
	}
	for _, m := range r.after.Members {
		if notable(r.before.member(m.ID), m) {
			r.rumors = append(r.rumors, m.ID)
		}
	}
	for _, s := range out.Sends {
		for _, n := range newsOf(s.Message) {
			r.rumors = slices.DeleteFunc(r.rumors, func(id machine.NodeID) bool { return id == n.ID })
		}
	}
	if len(r.rumors) > 0 {
		return r.Needs(detector.SpreadTimer{}, "the gossip about a change")
	}
	return nil
}

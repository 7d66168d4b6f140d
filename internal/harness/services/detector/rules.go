package detector

import (
	"cmp"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/steps"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

const (
	// smallGroup is the size up to which members neither count accusers nor gossip.
	smallGroup = 8
	// unconfirmed is how many times longer a suspicion lasts with only one accuser.
	unconfirmed = 3
)

var (
	markTick    = sched.NewMark("detector: a periodic timer fires")
	markSuspect = sched.NewMark("detector: a member becomes suspect")
)

// rules checks each step of a member against the messages that it has received, and
// against its own clock. So its bounds hold during any fault.
type rules struct {
	*steps.Node
	settings service.Settings
	interval time.Duration
	// before and after are the member's views around the step.
	before, after View
	// suspected times each suspicion.
	suspected map[machine.NodeID]*stopwatch
	// ticked is when a periodic timer last fired, and period the time between two probes or heartbeats.
	ticked time.Time
	period time.Duration
	// strain is at least that of the member.
	strain int
	method method
}

// method has the rules of probes or of heartbeats.
type method interface {
	// resume says that the member has just run again, after a gap between two ticks.
	resume(gap time.Duration)
	check(machine.Input, *machine.Output) error
}

// stopwatch bounds the time from which a member counts, since it leaves out its own pauses.
type stopwatch struct {
	earliest, latest time.Time
	overdue          bool
}

func newRules(s service.Settings, n *steps.Node) steps.Rules {
	r := &rules{Node: n, settings: s, interval: s.Election(), period: s.Election(), suspected: map[machine.NodeID]*stopwatch{}}
	if heartbeats(s) == nil {
		r.method = &probeRules{rules: r, skipped: map[machine.NodeID]int{}}
	} else {
		r.method = &beatRules{rules: r, silent: map[machine.NodeID]*stopwatch{}}
	}
	return r.step
}

func (r *rules) startWatch() *stopwatch {
	return &stopwatch{earliest: r.Process.Now(), latest: r.Process.Now()}
}

func (r *rules) step(in machine.Input, m machine.Machine, out *machine.Output) error {
	n := m.(detector.Node)
	if _, flush := in.(machine.Flush); flush || n.HasLeft() {
		return nil
	}
	r.before, r.after = r.after, View{Members: n.Members()}
	if !r.Persisted(1) {
		if len(out.Sends) > 0 {
			return fmt.Errorf("it sends %v before its restart counter is durable", out.Sends[0].Message)
		}
		return nil
	}
	if r.ticked.IsZero() {
		r.before, r.ticked = r.after, r.Process.Now()
	}
	fire, _ := in.(machine.Fire)
	switch fire.Timer.(type) {
	case detector.JudgeTimer, detector.ProbeTimer, detector.BeatTimer:
		r.tick()
	}
	return cmp.Or(r.checkVerdicts(fire.Timer), r.checkChanges(out), r.checkRefutation(in, out), r.method.check(in, out))
}

// paused reports whether a gap between two ticks must count as a pause, and
// delayed whether it may, while the JudgeTimer runs.
func (r *rules) paused(gap time.Duration) bool  { return gap > r.period*3/2 }
func (r *rules) delayed(gap time.Duration) bool { return gap > r.interval/4 }

func (r *rules) tick() {
	r.Process.Reach(markTick)
	now := r.Process.Now()
	gap := now.Sub(r.ticked)
	for _, s := range r.suspected {
		if r.paused(gap) {
			s.earliest = s.earliest.Add(min(gap-r.period, now.Sub(s.earliest)))
		}
		if r.delayed(gap) {
			s.latest = now
		}
	}
	r.ticked = now
	r.method.resume(gap)
}

// suspicionTime returns the time of Config.Suspicion in a group of up to 10.
func suspicionTime(s service.Settings, members int) time.Duration {
	byDefault := 2
	if members > smallGroup {
		byDefault = 1
	}
	return time.Duration(cmp.Or(s.Int("suspicion"), byDefault)) * s.Election()
}

// checkVerdicts checks that a member declares a suspect dead neither early nor late.
func (r *rules) checkVerdicts(fired machine.Timer) error {
	if fired != (detector.JudgeTimer{}) {
		return nil
	}
	least := suspicionTime(r.settings, len(r.after.Members))
	most := least * time.Duration(1+r.strain)
	if r.settings.Int("nodes") > smallGroup {
		most *= unconfirmed
	}
	for _, m := range r.after.Members {
		switch s := r.suspected[m.ID]; {
		case s == nil:
		case m.Status == detector.Dead && r.Process.Since(s.earliest) < least:
			return fmt.Errorf("%v, but has had only %v of %v to refute the suspicion", m, r.Process.Since(s.earliest), least)
		case m.Status == detector.Suspect && r.Process.Since(s.latest) > most:
			if s.overdue {
				return fmt.Errorf("%v for %v, expected a verdict within %v", m, r.Process.Since(s.latest), most)
			}
			s.overdue = true // a member of a large group first queries others
		}
	}
	return nil
}

// checkChanges checks that the application learns of each change, and times the suspicions.
func (r *rules) checkChanges(out *machine.Output) error {
	for _, m := range r.after.Members {
		old := r.before.member(m.ID)
		if m == old || m.ID == r.ID {
			continue
		}
		delete(r.suspected, m.ID)
		if m.Status == detector.Suspect {
			r.suspected[m.ID] = r.startWatch()
			r.Process.Reach(markSuspect)
		}
		unheard := old.Incarnation == 0 && m.Status >= detector.Dead
		if notable(old, m) && !unheard && !reports(out, m.ID, m.Status) {
			return fmt.Errorf("%v, after %v, and no change is reported", m, old)
		}
	}
	if len(r.suspected) > 0 {
		return r.Needs(detector.JudgeTimer{}, "a suspicion")
	}
	return nil
}

// checkRefutation checks that a member refutes each claim against it.
func (r *rules) checkRefutation(in machine.Input, out *machine.Output) error {
	old, own := r.before.member(r.ID), r.after.member(r.ID)
	claim := newest(old, newsOf(in))
	if claim == old {
		return nil
	}
	if heartbeats(r.settings) == nil {
		r.strain++
	}
	if own.Incarnation <= claim.Incarnation || claim.Status == detector.Dead && !reports(out, r.ID, detector.Dead) {
		return fmt.Errorf("it receives that %v, and then %v, with the changes %v", claim, own, out.Applies)
	}
	return nil
}

// notable reports whether a member has another status, or has restarted.
func notable(old, m detector.Member) bool {
	return old.Status != m.Status || old.Incarnation.Life() != m.Incarnation.Life()
}

func reports(out *machine.Output, id machine.NodeID, status detector.Status) bool {
	return slices.ContainsFunc(out.Applies, func(a machine.Apply) bool {
		c := a.Command.(detector.Change)
		return c.ID == id && c.Status == status
	})
}

// newest returns the view of a member that overrides m and all news of it.
func newest(m detector.Member, news []detector.News) detector.Member {
	for _, n := range news {
		if n.ID == m.ID && cmp.Or(cmp.Compare(n.Incarnation, m.Incarnation), cmp.Compare(n.Status, m.Status)) > 0 {
			m = n.Member
		}
	}
	return m
}

// newsOf returns the updates in a message, or in an input that delivers one.
func newsOf(carrier any) []detector.News {
	if in, ok := carrier.(machine.Receive); ok {
		carrier = in.Message
	}
	if m := reflect.ValueOf(carrier); m.Kind() == reflect.Struct && m.FieldByName("News").IsValid() {
		return m.FieldByName("News").Interface().([]detector.News)
	}
	return nil
}

package detector

import (
	"cmp"
	"fmt"
	"math"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/detector/estimate"
	"github.com/tenet-go/tenet/internal/harness/services/steps"
	"github.com/tenet-go/tenet/machine"
)

// beatRules are the rules of heartbeats.
type beatRules struct {
	*rules
	// silent times the silence of each member.
	silent map[machine.NodeID]*stopwatch
}

func (r *beatRules) resume(gap time.Duration) {
	for _, s := range r.silent {
		if r.paused(gap) {
			s.earliest = r.Process.Now()
		}
		if r.delayed(gap) {
			s.latest = r.Process.Now()
		}
	}
}

func (r *beatRules) check(in machine.Input, out *machine.Output) (err error) {
	for _, m := range r.after.Members {
		if r.silent[m.ID] == nil {
			r.silent[m.ID] = r.startWatch()
		}
	}
	switch in := in.(type) {
	case machine.Receive:
		err = r.checkSender(newest(detector.Member{ID: in.From}, newsOf(in)))
	case machine.Fire:
		if in.Timer == (detector.JudgeTimer{}) {
			err = r.checkSilence()
		} else {
			err = r.checkBeats(out)
		}
	}
	return cmp.Or(err, r.Needs(detector.JudgeTimer{}, "the detection"))
}

// checkSender checks that a heartbeat counts, unless its incarnation is over.
func (r *beatRules) checkSender(claim detector.Member) error {
	old := r.before.member(claim.ID)
	want := newest(old, []detector.News{{Member: claim}})
	if want.Status == detector.Suspect && want.Incarnation == claim.Incarnation {
		want = claim
	}
	if want == claim {
		r.silent[claim.ID] = r.startWatch()
	}
	if m := r.after.member(claim.ID); m != want {
		return fmt.Errorf("%v, after %v and a heartbeat that says that %v", m, old, claim)
	}
	return nil
}

// tolerated returns the bounds of the silence after which a member becomes suspect.
func (r *beatRules) tolerated() (least, most time.Duration) {
	switch method := heartbeats(r.settings).(type) {
	case estimate.Fixed:
		return method.Timeout, method.Timeout
	case estimate.Chen:
		return method.Margin, 2*r.interval + method.Margin
	default: // it remembers the faults
		return method.(estimate.Phi).Pause, math.MaxInt64
	}
}

func (r *beatRules) checkSilence() error {
	least, most := r.tolerated()
	for _, m := range r.after.Members {
		switch s := r.silent[m.ID]; {
		case m.ID == r.ID || r.before.member(m.ID).Status != detector.Alive:
		case m.Status != detector.Alive && r.Process.Since(s.earliest) < least:
			return fmt.Errorf("%v after a silence of %v, expected at least %v", m, r.Process.Since(s.earliest), least)
		case m.Status == detector.Alive && r.Process.Since(s.latest) > most:
			return fmt.Errorf("%v after a silence of %v, expected at most %v", m, r.Process.Since(s.latest), most)
		}
	}
	return nil
}

func (r *beatRules) checkBeats(out *machine.Output) error {
	for _, m := range r.after.Members {
		if m.ID != r.ID && m.Status != detector.Left && !steps.Sends[detector.Beat](out, m.ID) {
			return fmt.Errorf("%v, but gets no heartbeat", m)
		}
	}
	return nil
}

package step

import "github.com/tenet-go/tenet/machine"

// Statistics counts the steps that a stepper has checked.
type Statistics struct {
	// Steps counts all steps. Remembered counts the steps that had been
	// accepted before, and Stutters the steps that changed nothing.
	Steps, Remembered, Stutters uint64
	// Accepted counts the accepted steps of each action. An action with 0 is
	// one that the code never took.
	Accepted map[machine.Action]uint64
}

// Statistics returns the counts so far. It must not be called while steps are
// checked.
func (s *Stepper) Statistics() Statistics {
	s.mu.Lock()
	defer s.mu.Unlock()
	sum := Statistics{Accepted: map[machine.Action]uint64{}}
	for _, a := range s.order {
		if !s.steps.IsDivided(string(a.name)) {
			sum.Accepted[a.name] = 0
		}
	}
	for _, w := range s.workers {
		sum.Steps += w.judged.steps
		sum.Remembered += w.judged.remembered
		sum.Stutters += w.judged.stutters
		for i, n := range w.judged.accepted {
			if n > 0 {
				sum.Accepted[s.order[i].name] += n
			}
		}
	}
	return sum
}

// StutterShare returns the share of the steps that changed nothing.
func (s *Statistics) StutterShare() float64 {
	if s.Steps == 0 {
		return 0
	}
	return float64(s.Stutters) / float64(s.Steps)
}

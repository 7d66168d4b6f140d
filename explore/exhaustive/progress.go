package exhaustive

import (
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/check/digits"
)

// report calls Options.Progress at intervals, until the function it returns is
// called.
func (s *search) report() (stop func()) {
	if s.o.Progress == nil {
		return func() {}
	}
	interval := s.o.Interval
	if interval == 0 {
		interval = time.Second
	}
	ended, done := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(done)
		ticker := time.NewTicker(interval)
		defer ticker.Stop()
		before, at := uint64(0), s.start
		for {
			select {
			case <-ended:
				return
			case <-ticker.C:
			}
			p, now := s.progress(), time.Now()
			p.Rate = float64(p.Generated-before) / now.Sub(at).Seconds()
			before, at = p.Generated, now
			s.o.Progress(p)
		}
	}()
	return func() {
		close(ended)
		<-done
	}
}

func (s *search) progress() Progress {
	p := Progress{
		Phase: "search", Level: int(s.shown.Load()), Generated: s.generated.Load(), Distinct: s.distinct.Load(),
		Frontier: s.frontier.Load(), Elapsed: time.Since(s.start),
	}
	if phase := s.phase.Load(); phase != nil {
		p.Phase = *phase
	}
	return p
}

// String is a line for people.
func (p Progress) String() string {
	return fmt.Sprintf("%s: depth %d, %s states, %s generated (%s/s), %s left at this depth, %d s",
		p.Phase, p.Level, digits.Grouped(p.Distinct), digits.Grouped(p.Generated), digits.Grouped(uint64(p.Rate)), digits.Grouped(p.Frontier), int(p.Elapsed.Seconds()))
}

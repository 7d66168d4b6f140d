package follow

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/history"
)

// Loop adjusts Follow. The zero Loop has the defaults.
type Loop struct {
	// Every is the time between two calls of Checker.Flush. 0 means one second.
	Every time.Duration
	// Report, if not nil, is called with the status after each of these calls,
	// and at the end.
	Report func(Status)
	// All makes Follow continue with the other objects after a violation.
	All bool
}

// Follow adds the events of r to c. At the end of r, it closes c. If c finds a
// violation before, or needs an answer to go on, Follow returns and leaves c open,
// unless l.All is set. The
// result is in c.Status. The error is one of r, a flaw of the history
// (*history.Error), or the cause for which ctx ended; even then, c.Status says
// what is known so far.
//
// Reading has its own goroutine, so that the events read so far are checked
// while r waits for more. If Follow returns before the end of r, that goroutine
// ends when its call of r.Read does.
func Follow(ctx context.Context, c *Checker, r format.EventReader, l Loop) error {
	if l.Every <= 0 {
		l.Every = time.Second
	}
	if l.Report == nil {
		l.Report = func(Status) {}
	}
	err := l.run(ctx, c, r)
	if reader, ok := r.(interface{ Assumptions() []history.Assumption }); ok {
		for _, a := range reader.Assumptions() {
			c.account.Assume(a.Line, "%s", a.Text)
		}
	}
	l.Report(c.Status())
	return err
}

func (l *Loop) run(ctx context.Context, c *Checker, r format.EventReader) error {
	stop := make(chan struct{})
	defer close(stop)
	events := readAhead(r, stop)
	ticker := time.NewTicker(l.Every)
	defer ticker.Stop()
	for l.All || !c.isOver() {
		select {
		case <-ctx.Done():
			return context.Cause(ctx)
		case next := <-events:
			switch {
			case errors.Is(next.err, io.EOF):
				return c.Close(ctx)
			case next.err != nil:
				return next.err
			}
			if err := c.Add(ctx, next.event); err != nil {
				return err
			}
		case <-ticker.C:
			if err := c.Flush(ctx); err != nil {
				return err
			}
			s := c.Status()
			l.Report(s)
			// The first events have raised all the usual questions, and no verdict can follow.
			if s.Questions != nil && !c.keeps {
				return nil
			}
		}
	}
	return nil
}

// isOver reports whether c has a violation. While a question is open, it does not count,
// and further events may raise more questions, which the user should get at once.
func (c *Checker) isOver() bool {
	return len(c.status.Violations) > 0 && (!c.keeps || c.account.Questions() == nil)
}

// read is what a call of EventReader.Read returned.
type read struct {
	event history.Event
	err   error
}

// readAhead reads until an error, or until stop is closed.
func readAhead(r format.EventReader, stop <-chan struct{}) <-chan read {
	const ahead = 1024
	events := make(chan read, ahead)
	go func() {
		for {
			var next read
			next.event, next.err = r.Read()
			select {
			case events <- next:
			case <-stop:
				return
			}
			if next.err != nil {
				return
			}
		}
	}()
	return events
}

package client

import (
	"context"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/lock"
)

const (
	// Short polls back off from firstPause to lastPause.
	firstPause = 2 * time.Millisecond
	lastPause  = 100 * time.Millisecond
	// shortPolls is their number after each long poll that fails.
	shortPolls = 30
)

// poller repeats a question. It uses long polls, and falls back to short ones at
// a node that rejects those.
type poller struct {
	rt       *sched.Scheduler
	log      Log
	question lock.Question
	// short is the number of short polls before the next long one.
	short int
	pause time.Duration
}

// next returns the result of the question, once that may have changed.
func (p *poller) next(ctx context.Context, long longPoll) (string, error) {
	if p.short == 0 {
		result, err := p.log.Query(ctx, long.encode())
		if err == nil && p.answers(result) {
			return result, nil
		}
		p.short = shortPolls
	}
	p.short--
	p.pause = min(max(2*p.pause, firstPause), lastPause)
	if err := sleep(ctx, p.rt, p.pause); err != nil {
		return "", err
	}
	return p.log.Query(ctx, p.question.Encode())
}

// answers reports whether result is one of the question. A state machine that
// embeds the table may reject a long poll with any text.
func (p *poller) answers(result string) bool {
	if _, is := p.question.(lock.Who); is {
		_, err := lock.DecodeHolding(result)
		return err == nil
	}
	a, err := lock.DecodeAnswer(result)
	return err == nil && a.Outcome != lock.Malformed
}

// sleep waits for d, or returns the error of ctx.
func sleep(ctx context.Context, rt *sched.Scheduler, d time.Duration) error {
	timer := rt.NewTimer(d)
	defer timer.Stop()
	select {
	case <-sched.Case(rt, timer.C):
	case <-sched.Wait(rt, ctx.Done()):
	}
	return ctx.Err()
}

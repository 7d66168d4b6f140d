package loop

import (
	"github.com/tenet-go/tenet/host/internal/inbox"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// executeOutput executes the output of the last step.
func (l *Loop) executeOutput() {
	out := &l.out
	if len(out.Records) > 0 {
		l.write(out.Seq, out.Records)
	}
	l.stayAwakeWhileWriting()
	l.effects.Add(out)
	l.executeReady()
	l.timers.Change(out.Timers)
}

// stayAwakeWhileWriting keeps a group from going quiet with a write in flight. If that
// write stalled, quiet peers would not notice the pause.
func (l *Loop) stayAwakeWhileWriting() {
	if l.waker == nil || l.issued == l.durable || len(l.out.Sends) == 0 {
		return
	}
	wasQuiet := l.waker.Wake(private.Key{}, l.machine)
	if wasQuiet {
		// Waking is not enough, because the pause may come first.
		l.out.Sends = l.out.Sends[:0]
	}
}

// write gives a batch to the log, and does not wait for the disk.
func (l *Loop) write(seq machine.Seq, records []machine.Record) {
	l.summarizer.Fold(records)
	if l.tap != nil {
		l.tap.Wrote(seq, records)
	}
	if l.issued == l.durable {
		l.waitingSince = l.rt.Now() // this is the only batch in flight
	}
	l.issued = seq
	l.config.Log.Append(l.config.Group, seq, records)
	l.config.Blobs.Written(seq, l.config.Storage)
	// A summary replaces what was appended before it, so it must follow the append.
	l.summarizer.Reclaim(records)
}

// executeReady executes the effects whose batches are durable.
func (l *Loop) executeReady() {
	for {
		e, ok := l.effects.Next()
		if !ok {
			return
		}
		l.execute(&e)
	}
}

func (l *Loop) execute(e *machine.Effect) {
	switch e.Kind {
	case machine.SendEffect:
		l.send(e.To, e.Message)
	case machine.ApplyEffect:
		// The host may have failed because the previous command could not be applied.
		if l.config.Life.Failure() != nil {
			return
		}
		if l.tap != nil {
			l.tap.Applies(e.Command)
		}
		l.app.Apply(e.Command)
	case machine.ReplyEffect:
		if l.tap != nil {
			l.tap.Replies(e.ID, e.Result)
		}
		l.app.Reply(e.ID, e.Result)
	}
}

func (l *Loop) send(to machine.NodeID, m machine.Message) {
	c := &l.config
	if l.tap != nil {
		l.tap.Sends(to, m)
	}
	if to == c.Node {
		// The network would drop it.
		c.Inbox.Put(inbox.Event{Kind: inbox.Receive, From: to, Message: m})
		return
	}
	if withPart, ok := m.(machine.PartMessage); ok {
		l.sendPart(to, withPart)
		return
	}
	if l.mediator != nil {
		m = l.mediator.Outgoing(to, m)
	}
	if m != nil {
		l.pacing.Send(to, m)
	}
}

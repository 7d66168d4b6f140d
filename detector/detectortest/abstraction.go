package detectortest

import (
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/specmap"
	"github.com/tenet-go/tenet/tla/value"
)

// Abstraction returns the refinement map from global states of small groups on
// an unreliable network to states of spec/detector/Detector.tla. It leaves out
// timers, which follow from the rest of the state.
func Abstraction() *explore.Abstraction {
	return specmap.New("Detector", "clock disk node messages", "crashes",
		func(n *explore.Node, inbox explore.Inbox) value.Value {
			return value.Tuple(reading(n.Clock.Now), value.Number(n.Durable.(*detector.Storage).Life()), state(n), specmap.Inbox(inbox, message))
		},
		func(_ explore.Ghost, crashes int) value.Value { return value.Tuple(value.Number(crashes)) })
}

var down = value.RecordOf("phase", value.String("down"))

func state(n *explore.Node) value.Value {
	if !n.Up() {
		return down
	}
	p := proberOf(n)
	s := p.State()
	phase := "starting"
	switch {
	case p.HasLeft():
		phase = "left"
	case s.Begun:
		phase = "on"
	}
	members := p.Members()
	view, since := make([]value.Value, len(members)), make([]value.Value, len(members))
	for i, m := range members {
		view[i], since[i] = member(m), value.Number(0)
	}
	for _, suspicion := range s.Suspicions {
		since[suspicion.Member-1] = reading(suspicion.Since)
	}
	return value.RecordOf("phase", value.String(phase), "view", value.Tuple(view...), "since", value.Tuple(since...),
		"heard", reading(s.Heard), "cursor", value.Number(s.Cursor),
		"probe", value.RecordOf("target", value.Number(s.Target), "at", reading(s.At), "asked", value.Bool(s.Asked)))
}

func member(m detector.Member) value.Value {
	return value.Tuple(value.Number(m.Incarnation.Life()), value.Number(m.Incarnation.Turn()), value.Number(m.Status))
}

func message(e explore.Envelope) value.Value {
	news := specmap.Tuple(newsOf(e.Message), func(n detector.News) value.Value { return member(n.Member) })
	fields := func(kind string, more ...any) value.Value {
		return specmap.Envelope(e)(kind, append(more, "news", news)...)
	}
	switch m := e.Message.(type) {
	case detector.Ping:
		return fields("ping", "at", reading(m.At), "for", value.Number(m.For))
	case detector.Ack:
		return fields("ack", "at", reading(m.At), "for", value.Number(m.For), "of", value.Number(m.Of))
	case detector.Ask:
		return fields("ask", "at", reading(m.At), "target", value.Number(m.Target))
	}
	return fields("tell")
}

func reading(now time.Duration) value.Value { return value.Number(now / interval) }

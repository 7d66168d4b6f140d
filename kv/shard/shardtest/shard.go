package shardtest

import (
	"bufio"
	"slices"
	"strings"
	"sync"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
)

// Shard is a shard with a reliable log, and its recovery tasks. Each command is
// applied to a state that was restored from a snapshot, so any data that
// snapshots lose is missed at once.
type Shard struct {
	config *Config
	// state is never changed, and image is its snapshot.
	state *shard.State
	image string
	// log and errands follow from the state.
	log     []entry
	errands []Errand
	// helping is how many errands are under way.
	helping int
}

// entry is a revision: who has written which keys, and in which era.
type entry struct {
	by   int
	keys []int
	era  uint64
}

// buffers are as large as those that snapshots would allocate for each step.
var buffers = sync.Pool{New: func() any {
	return bufio.NewReadWriter(bufio.NewReaderSize(nil, 1<<16), bufio.NewWriterSize(nil, 1<<16))
}}

func imageOf(s *shard.State) string {
	buffer := buffers.Get().(*bufio.ReadWriter)
	defer buffers.Put(buffer)
	var b strings.Builder
	buffer.Writer.Reset(&b)
	if _, err := s.Snapshot().WriteTo(buffer.Writer); err != nil || buffer.Flush() != nil {
		panic(err) // there is no error in memory
	}
	return b.String()
}

func restored(image string) *shard.State {
	buffer := buffers.Get().(*bufio.ReadWriter)
	defer buffers.Put(buffer)
	buffer.Reader.Reset(strings.NewReader(image))
	s := shard.NewState()
	if err := s.Restore(buffer.Reader); err != nil {
		panic(err) // a state has written it
	}
	return s
}

func (s *Shard) apply(c shard.Command) shard.Answer {
	if q, asks := c.(shard.Question); asks {
		a, _ := s.state.Ask(q)
		return a
	}
	s.state = restored(s.image)
	a, err := shard.DecodeAnswer(s.state.Apply(0, string(c.AppendTo(nil))))
	if err != nil {
		panic(err) // a state has written it
	}
	s.image, s.log, s.errands = imageOf(s.state), nil, nil
	for _, p := range s.state.Keys().Changes(kv.Changes{Span: kv.Prefix("")}).Results[0].Pairs {
		if int(p.ModRevision) > len(s.log)+1 {
			s.log = append(s.log, entry{by: number(p.Value), era: s.state.EraOf(p.ModRevision)})
		}
		last := &s.log[len(s.log)-1]
		last.keys = append(last.keys, number(p.Key))
	}
	for _, e := range s.state.Errands() {
		s.errands = append(s.errands, Errand{e.Shard, string(e.Command.AppendTo(nil))})
	}
	return a
}

// due returns the errands that may begin. Each has a timer.
func (s *Shard) due() []Errand {
	if s.helping >= s.config.Helpers {
		return nil
	}
	return s.errands
}

// Step implements machine.Machine.
func (s *Shard) Step(in machine.Input, out *machine.Output) {
	pending := s.due()
	switch in := machine.Value(in).(type) {
	case machine.Fire:
		if at := slices.IndexFunc(pending, func(e Errand) bool { return e == in.Timer }); at >= 0 {
			s.help(pending[at], out)
			pending = slices.Delete(slices.Clone(pending), at, at+1)
		}
	case machine.Receive:
		switch m := in.Message.(type) {
		case Ask:
			s.handleCommand(in.From, m, out)
		case Told:
			s.relay(m, out)
		}
	}
	for _, e := range pending {
		if !slices.Contains(s.due(), e) {
			out.StopTimer(e)
		}
	}
	for _, e := range s.due() {
		if !slices.Contains(pending, e) {
			out.SetTimer(e)
		}
	}
}

// handleCommand applies a command (action HandleCommand in spec/shard/Shard.tla).
func (s *Shard) handleCommand(from machine.NodeID, m Ask, out *machine.Output) {
	out.Action = ActionHandleCommand
	out.Send(from, Told{s.apply(m.Command)}, 0)
}

// help begins an errand (action Help in spec/shard/Shard.tla).
func (s *Shard) help(e Errand, out *machine.Output) {
	out.Action = ActionHelp
	s.helping++
	send([]shard.Request{e.request()}, out)
}

// relay carries on what the answer to an errand sends (action Relay in
// spec/shard/Shard.tla).
func (s *Shard) relay(m Told, out *machine.Output) {
	out.Action = ActionRelay
	s.helping += len(m.Sends) - 1
	send(m.Sends, out)
}

// Clone implements machine.Machine.
func (s *Shard) Clone() machine.Machine { c := *s; return &c }

// AppendTo implements machine.Machine.
func (s *Shard) AppendTo(b []byte) []byte {
	return wire.AppendString(append(b, byte(s.helping)), s.image)
}

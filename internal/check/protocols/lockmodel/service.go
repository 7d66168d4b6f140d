package lockmodel

import (
	"strings"

	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/machine"
)

// Service is the table, behind a log that is taken to be reliable, and the file
// that the lock protects, behind its guard.
type Service struct {
	// state is a snapshot of the table, which makes copies cheap.
	state string
	// highest is what the guard has seen.
	highest lock.Token
}

func newService(clients int, ttl uint64) Service {
	table := lock.NewTable()
	for range clients {
		table.Apply(0, lock.Command{Op: lock.Open{TTL: ttl}}.Encode())
	}
	return Service{state: snapshot(table)}
}

func snapshot(table *lock.Table) string {
	var b strings.Builder
	if _, err := table.Snapshot().WriteTo(&b); err != nil {
		panic(err) // there is no error in memory
	}
	return b.String()
}

// Table returns a copy of the table.
func (s *Service) Table() *lock.Table {
	table := lock.NewTable()
	if err := table.Restore(strings.NewReader(s.state)); err != nil {
		panic(err) // the table has written it
	}
	return table
}

// handleAsk applies a command (action HandleAsk in spec/lock/Lock.tla).
func (s *Service) handleAsk(from machine.NodeID, m Ask, out *machine.Output) {
	table := s.Table()
	a, err := lock.DecodeAnswer(table.Apply(0, m.Command.Encode()))
	if err != nil {
		return
	}
	out.Action = ActionHandleAsk
	out.Send(from, Told{m.At, a}, 0)
	s.state = snapshot(table)
}

// handleWrite writes to the file, unless the guard refuses it (action HandleWrite
// in spec/lock/Lock.tla).
func (s *Service) handleWrite(m Write, out *machine.Output) {
	out.Action = ActionHandleWrite
	guard := lock.NewGuard(s.highest)
	if guard.Do(m.Token, func() error { return nil }) == nil {
		out.Apply(Written(m), 0)
	}
	s.highest = guard.Highest()
}

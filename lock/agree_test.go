package lock

import (
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/internal/selftest/agreetest"
	"github.com/tenet-go/tenet/rsm"
)

func TestReplicasAgree(t *testing.T) {
	agreetest.Check(t, MachineOf(NewTable, func(table *Table) *Table { return table }))
}

// MachineOf describes a state machine that contains a table. The external tests
// use it for the service.
func MachineOf[A rsm.StateMachine](create func() A, tableOf func(A) *Table) agreetest.Machine[A] {
	goals := map[string]func(A, string) bool{
		"a lock is handed on": func(app A, _ string) bool { return len(tableOf(app).Handed()) > 0 },
	}
	for _, o := range []Outcome{Granted, Waiting, Busy, Absent, Gone} {
		goals[fmt.Sprint("the outcome is ", o)] = func(_ A, result string) bool {
			a, err := DecodeAnswer(result)
			return err == nil && a.Outcome == o
		}
	}
	return agreetest.Machine[A]{
		New:     func(*rapid.T) A { return create() },
		Command: func(t *rapid.T, app A) string { return drawFor(t, tableOf(app)).Encode() },
		View:    func(app A) string { return view(tableOf(app)) },
		Goals:   goals,
	}
}

// drawFor is drawCommand for the state of a table.
func drawFor(t *rapid.T, table *Table) Command {
	m := &reference{tick: table.tick, last: table.last}
	for _, s := range table.sessions {
		m.sessions = append(m.sessions, refSession{id: s.id})
	}
	return drawCommand(t, m)
}

// view prints all fields of the sessions and queues.
func view(table *Table) string {
	var b strings.Builder
	fmt.Fprintln(&b, table.tick, table.last, table.origin)
	for _, s := range table.sessions {
		fmt.Fprintf(&b, "%+v\n", *s)
	}
	for _, name := range table.names() {
		fmt.Fprintf(&b, "%s %+v\n", name, *table.locks[name])
	}
	return b.String()
}

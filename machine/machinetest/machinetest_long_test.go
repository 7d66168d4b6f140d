//go:build extended

package machinetest_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/selftest/register"
	"github.com/tenet-go/tenet/machine"
)

// Each breach of the contract by a machine is found and named correctly.
func TestBreachesOfMachinesAreFound(t *testing.T) {
	for name, c := range map[string]struct {
		faults faults
		want   string
	}{
		"a global": {faults{step: func(m *faulty, in machine.Input, out *machine.Output) {
			m.Machine.Step(in, out)
			if steps++; out.Action != "" {
				out.Apply(register.Show{Entry: register.Entry{Version: uint64(steps)}}, 0)
			}
		}}, "does two things in one state"},
		"a shared pointer": {faults{share: true, step: func(m *faulty, in machine.Input, out *machine.Output) {
			m.Machine.Step(in, out)
			if out.Action == "HandleAck" {
				*m.count++
			}
		}}, "a clone of node 1"},
		"clones that share with each other": {faults{
			clone: func(m, c *faulty) {
				if m.twin == nil {
					m.twin = new(int)
					*m.twin = *m.count
				}
				c.count = m.twin
			},
			step: func(m *faulty, in machine.Input, out *machine.Output) {
				if m.Machine.Step(in, out); out.Action != "" {
					*m.count++
				}
			},
		}, "changes another clone"},
		"clones that behave in another way": {faults{step: func(m *faulty, in machine.Input, out *machine.Output) {
			if m.Machine.Step(in, out); out.Action != "" && m.clones%2 == 0 {
				out.Apply(register.Show{}, 0)
			}
		}}, "and a clone of it do two things"},
		"a list that clones append to": {faults{alias: true, step: func(m *faulty, in machine.Input, out *machine.Output) {
			if m.Machine.Step(in, out); out.Action != "" {
				m.list = append(m.list, in.String()...)
			}
		}}, "a clone of node 1"},
		"a state that shows later": {faults{hide: true, step: func(m *faulty, in machine.Input, out *machine.Output) {
			m.Machine.Step(in, out)
			if out.Action == "SendAgain" {
				*m.count++
			}
			if out.Action == "HandleAck" {
				m.extra += byte(*m.count)
			}
		}}, "the encoding leaves something out"},
		"a clone of another encoding": {faults{clone: func(_, c *faulty) { *c.count++ }}, "has another encoding"},
		"a state that is not encoded": {faults{hide: true, step: func(m *faulty, in machine.Input, out *machine.Output) {
			m.Machine.Step(in, out)
			if out.Action == "SendAgain" {
				*m.count++
			}
			if out.Action == "HandleAck" && *m.count > 0 {
				out.Apply(register.Show{}, 0)
			}
		}}, "the encoding leaves something out"},
		"absolute numbers of batches": {faults{hide: true, step: func(m *faulty, in machine.Input, out *machine.Output) {
			m.Machine.Step(in, out)
			if out.Seq > 1 {
				out.Apply(register.Show{}, 0)
			}
		}}, "the encoding leaves something out"},
		"a refusal that changes the state": {faults{step: func(m *faulty, in machine.Input, out *machine.Output) {
			if m.Machine.Step(in, out); out.Action == "" {
				*m.count++
			}
		}}, "but changes its state"},
		"a refusal that asks for something": {faults{step: func(m *faulty, in machine.Input, out *machine.Output) {
			if m.Machine.Step(in, out); out.Action == "" {
				out.StopTimer(register.Resend{})
			}
		}}, "but has effects: (stop timer resend 0)"},
		"waiting for a batch to come": {faults{step: func(m *faulty, in machine.Input, out *machine.Output) {
			m.Machine.Step(in, out)
			for i := range out.Sends {
				out.Sends[i].After++
			}
		}}, "an effect waits for batch"},
		"waiting for a batch that is durable": {faults{step: func(m *faulty, in machine.Input, out *machine.Output) {
			m.Machine.Step(in, out)
			if p, ok := machine.Value(in).(machine.Persisted); ok {
				out.Apply(register.Show{}, p.Seq)
			}
		}}, "an effect waits for batch 1, which is durable"},
		"a number left out": {faults{step: func(m *faulty, in machine.Input, out *machine.Output) {
			if m.Machine.Step(in, out); len(out.Records) > 0 {
				out.Seq++
			}
		}}, "batch 2 was issued after batch 0"},
		"a batch without records": {faults{step: func(m *faulty, in machine.Input, out *machine.Output) {
			if m.Machine.Step(in, out); out.Action == "SendAgain" {
				out.Seq = 7
			}
		}}, "batch 7 has no records"},
		"a record that storage refuses": {faults{step: func(m *faulty, in machine.Input, out *machine.Output) {
			if m.Machine.Step(in, out); len(out.Records) > 0 {
				out.Records = append(out.Records, out.Records[0])
			}
		}}, "refuses kept 1=10"},
		"ignoring pointers": {faults{step: func(m *faulty, in machine.Input, out *machine.Output) {
			if _, ignored := in.(*machine.Persisted); !ignored {
				m.Machine.Step(in, out)
			}
		}}, "with persisted 1, given as a value and as a pointer: (Persist"},
		"keeping a pointer": {faults{step: func(m *faulty, in machine.Input, out *machine.Output) {
			if m.Machine.Step(in, out); out.Action == "AcceptPut" {
				if pointer, ok := in.(*machine.Request); ok {
					m.asked = pointer
				} else {
					value := in.(machine.Request)
					m.asked = &value
				}
			}
		}}, "keeps the pointer by which it is given request 1: put 10"},
		"keeping the output": {faults{step: func(m *faulty, in machine.Input, out *machine.Output) {
			m.Machine.Step(in, out)
			m.kept = out
		}}, "keeps the output that it is given"},
		"timers that do not compare": {faults{step: func(m *faulty, in machine.Input, out *machine.Output) {
			if m.Machine.Step(in, out); out.Action == "AcceptPut" {
				out.SetTimer(listTimer{[]int{1}})
			}
		}}, "timers of type machinetest_test.listTimer do not compare"},
		"timers that are pointers": {faults{step: func(m *faulty, in machine.Input, out *machine.Output) {
			if m.Machine.Step(in, out); out.Action == "AcceptPut" {
				out.SetTimer(&pointerTimer{1})
			}
		}}, "is not == to another of the same encoding"},
		"one name for two commands": {faults{step: func(m *faulty, in machine.Input, out *machine.Output) {
			if m.Machine.Step(in, out); len(out.Applies) > 0 {
				out.Apply(nameless{register.Put{Value: 1}}, 0)
				out.Apply(nameless{register.Put{Value: 2}}, 0)
			}
		}}, `two kinds of command are called "nameless"`},
		"two names for one command": {faults{step: func(m *faulty, in machine.Input, out *machine.Output) {
			if m.Machine.Step(in, out); len(out.Applies) > 0 {
				out.Apply(manyNames{}, 0)
				out.Apply(manyNames{true}, 0)
			}
		}}, "two kinds of command have the encoding 78"},
		"an encoding that is not appended": {faults{step: func(m *faulty, in machine.Input, out *machine.Output) {
			if m.Machine.Step(in, out); len(out.Applies) > 0 {
				out.Apply(inPlace{}, 0)
			}
		}}, "AppendTo of machinetest_test.inPlace does not append"},
	} {
		t.Run(name, func(t *testing.T) {
			require.Contains(t, breach(t, system(faultyProtocol{faults: &c.faults}), nil), c.want)
		})
	}
}

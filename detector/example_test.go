package detector_test

import (
	"fmt"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/machine"
)

// A member of three is run by hand. Member 2 never answers, and member 3 says
// that it is alive.
func Example() {
	protocol, err := detector.New(detector.Config{Members: []machine.NodeID{1, 2, 3}})
	if err != nil {
		fmt.Println(err)
		return
	}
	var now time.Duration
	disk := protocol.Empty(1) // a real host writes and syncs a file
	var out machine.Output
	node := protocol.Recover(1, disk, &out)
	// The queue holds back each effect until the records that it needs are durable.
	var effects machine.Queue
	var inputs []machine.Input
	execute := func() {
		effects.Add(&out)
		for _, record := range out.Records {
			if err := disk.Add(record); err != nil {
				panic(err) // a node must stop after a failed write
			}
		}
		if len(out.Records) > 0 {
			effects.Synced(out.Seq)
			inputs = append(inputs, machine.Persisted{Seq: out.Seq})
		}
		for e, ok := effects.Next(); ok; e, ok = effects.Next() {
			switch e.Kind {
			case machine.SendEffect:
				if ping, ok := e.Message.(detector.Ping); ok && e.To == 3 {
					inputs = append(inputs, machine.Receive{From: 3, Message: detector.Ack{At: ping.At}})
				}
			case machine.ApplyEffect:
				fmt.Println(now, e.Command)
			}
		}
	}
	// step returns when the input has had all its consequences.
	step := func(in machine.Input) {
		inputs = append(inputs, in)
		for len(inputs) > 0 {
			out.Reset()
			node.Step(machine.At{Now: now, Input: inputs[0]}, &out)
			inputs = inputs[1:]
			execute()
		}
	}
	execute() // recovery has effects too

	step(machine.Flush{})
	// A real host fires the timers that out.Timers sets.
	for now = time.Second; now <= 5*time.Second; now += time.Second {
		step(machine.Fire{Timer: detector.ProbeTimer{}})
		step(machine.Fire{Timer: detector.JudgeTimer{}})
	}
	// Output:
	// 2s 2 is suspect in 1.0
	// 4s 2 is dead in 1.0
}

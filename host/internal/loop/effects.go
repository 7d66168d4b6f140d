package loop

import (
	"slices"

	"github.com/tenet-go/tenet/machine"
)

// effect is a send, a reply or an application command that waits for a batch.
type effect struct {
	after machine.Seq
	// to and message belong to a send, id and result to a reply. An application
	// command has neither to nor id.
	to      machine.NodeID
	message machine.Message
	id      machine.RequestID
	result  machine.Result
	command machine.Command
}

// effectQueue has the effects that wait for the disk, in the order of their batches.
type effectQueue struct{ effects []effect }

// add adds an effect behind those of the same batch or an earlier one.
func (q *effectQueue) add(e effect) {
	at := len(q.effects)
	for at > 0 && q.effects[at-1].after > e.after {
		at--
	}
	if at == len(q.effects) {
		q.effects = append(q.effects, e)
		return
	}
	q.effects = slices.Insert(q.effects, at, e)
}

// release removes the effects that wait for durable or an earlier batch, and passes each
// to execute.
func (q *effectQueue) release(durable machine.Seq, execute func(*effect)) {
	n := 0
	for n < len(q.effects) && q.effects[n].after <= durable {
		execute(&q.effects[n])
		n++
	}
	q.effects = slices.Delete(q.effects, 0, n)
}

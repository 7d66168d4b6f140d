package twopc

import "github.com/tenet-go/tenet/machine"

// Adopt begins a transaction whose number its client has chosen. It is for a
// client that lets the participants prepare first, and then brings their votes
// to the coordinator: this saves the round of Begin. Package kv/shard does so,
// and spec/shard specifies it.
//
// Adopt reports false, and does nothing, unless t names this coordinator and its
// present epoch, the epoch is durable, and the coordinator does not have t.
//
// Participants may then be in doubt about a transaction that has yet to be
// adopted, and an inquiry presumes that it is aborted. So before the host gives
// the coordinator an Inquiry about an Absent transaction of the present epoch, it
// must recover the coordinator, which raises the epoch. The number of a
// transaction that has committed must not be adopted again, and a coordinator
// that adopts must not be asked to Begin.
func (c *Coordinator) Adopt(t Txn, out *machine.Output) bool {
	if !c.ready || t.Coordinator != c.id || t.Epoch != c.epoch || c.Phase(t) != Absent {
		return false
	}
	c.txns.put(Transaction{Txn: t, Phase: Active})
	out.SetTimer(VoteTimer{t})
	return true
}

package twopc_test

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// What a client does with an error.
func ExampleEnded_Err() {
	t := twopc.Txn{Coordinator: 0, Epoch: 1, Number: 1}
	for _, err := range []error{
		twopc.Ended{Txn: t, Outcome: twopc.Committed}.Err(),
		twopc.Ended{Txn: t, Outcome: twopc.Aborted}.Err(),
		twopc.Unknown(t),
	} {
		switch {
		case err == nil:
			fmt.Println("committed")
		case errors.Is(err, twopc.ErrNotApplied):
			fmt.Println("run it again, in another transaction")
		case errors.Is(err, twopc.ErrUnknown):
			fmt.Println("read what it would have changed, under the same locks")
		}
	}
	// Output:
	// committed
	// run it again, in another transaction
	// read what it would have changed, under the same locks
}

// If a machine refuses a request, its host answers with the reason.
func ExampleParticipant_Check() {
	protocol, err := twopc.New(twopc.Config{Coordinators: []machine.NodeID{0}, Participants: []machine.NodeID{1}})
	if err != nil {
		fmt.Println(err)
		return
	}
	p := protocol.Recover(1, protocol.Empty(1), &machine.Output{}).(*twopc.Participant)
	fmt.Println(p.Check(twopc.Forget{Txn: twopc.Txn{Coordinator: 0, Epoch: 1, Number: 1}}))
	// Output:
	// twopc: forget 0/1.1: only a branch that has ended can be forgotten, but this one is absent
}

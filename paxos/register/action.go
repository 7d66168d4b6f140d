package register

import "github.com/tenet-go/tenet/machine"

// The actions, as spec/paxos/Register.tla names them. Each has a handler of the same
// name.
const (
	ActionRecover machine.Action = "Recover"
	ActionJoin    machine.Action = "Join"

	// Of the proposer.

	ActionRead         machine.Action = "Read"
	ActionChange       machine.Action = "Change"
	ActionWrite        machine.Action = "Write"
	ActionDelete       machine.Action = "Delete"
	ActionRetry        machine.Action = "Retry"
	ActionPrepareNext  machine.Action = "PrepareNext"
	ActionCountPromise machine.Action = "CountPromise"
	ActionCountVote    machine.Action = "CountVote"
	ActionNoteRound    machine.Action = "NoteRound"

	// Of the acceptor.

	ActionPromise machine.Action = "Promise"
	ActionVote    machine.Action = "Vote"
	ActionReject  machine.Action = "Reject"
	ActionPersist machine.Action = "Persist"

	// Of a register that moves.

	ActionMove     machine.Action = "Move"
	ActionEnter    machine.Action = "Enter"
	ActionRedirect machine.Action = "Redirect"
	ActionLeave    machine.Action = "Leave"
	ActionFollow   machine.Action = "Follow"

	// Of a register that is deleted.

	ActionRemind          machine.Action = "Remind"
	ActionLearnDeletion   machine.Action = "LearnDeletion"
	ActionConfirmDeletion machine.Action = "ConfirmDeletion"
	ActionRepeatDeletion  machine.Action = "RepeatDeletion"
	ActionCountConfirmed  machine.Action = "CountConfirmed"
)

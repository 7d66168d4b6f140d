package eventual

import "github.com/tenet-go/tenet/machine"

// The actions, as spec/eventual/Eventual.tla names them. Each has a handler of
// the same name.
const (
	ActionRecover        machine.Action = "Recover"
	ActionPersist        machine.Action = "Persist"
	ActionWrite          machine.Action = "Write"
	ActionRead           machine.Action = "Read"
	ActionHandlePut      machine.Action = "HandlePut"
	ActionHandleAck      machine.Action = "HandleAck"
	ActionHandleGet      machine.Action = "HandleGet"
	ActionHandleGot      machine.Action = "HandleGot"
	ActionOffer          machine.Action = "Offer"
	ActionHandleRoot     machine.Action = "HandleRoot"
	ActionHandlePull     machine.Action = "HandlePull"
	ActionHandleSums     machine.Action = "HandleSums"
	ActionHandlePage     machine.Action = "HandlePage"
	ActionHandleDone     machine.Action = "HandleDone"
	ActionChange         machine.Action = "Change"
	ActionHandleRing     machine.Action = "HandleRing"
	ActionHandleOutdated machine.Action = "HandleOutdated"
)

// The actions that the specification does not have.
const (
	// ActionHandleDigest sends the roots of several partitions, as Offer does for
	// one.
	ActionHandleDigest machine.Action = "HandleDigest"
	// ActionResend repeats messages.
	ActionResend machine.Action = "Resend"
	// ActionCancel forgets a request.
	ActionCancel machine.Action = "Cancel"
	// ActionCongestion notes which links are full.
	ActionCongestion machine.Action = "Congestion"
	// ActionFlush writes and sends what the steps of a burst have left.
	ActionFlush machine.Action = "Flush"
)

package eventual

import "github.com/tenet-go/tenet/machine"

// The actions of spec/eventual/Eventual.tla. Each has a handler of the same
// name.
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
	ActionSalvage        machine.Action = "Salvage"
	ActionHandleRing     machine.Action = "HandleRing"
	ActionHandleOutdated machine.Action = "HandleOutdated"
)

// Actions that are not in the specification.
const (
	// ActionHandleDigest sends the roots of several partitions, as Offer does for
	// one.
	ActionHandleDigest machine.Action = "HandleDigest"
	// ActionResend retransmits messages.
	ActionResend machine.Action = "Resend"
	// ActionCancel abandons a request.
	ActionCancel machine.Action = "Cancel"
	// ActionCongestion records which links are congested.
	ActionCongestion machine.Action = "Congestion"
	// ActionFlush persists and sends the batched output of earlier steps.
	ActionFlush machine.Action = "Flush"
)

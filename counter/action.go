package counter

import "github.com/tenet-go/tenet/machine"

// The actions of spec/counter/Counter.tla. Each has a handler of the same name.
const (
	ActionRecover      machine.Action = "Recover"
	ActionAdd          machine.Action = "Add"
	ActionGive         machine.Action = "Give"
	ActionRetire       machine.Action = "Retire"
	ActionGossip       machine.Action = "Gossip"
	ActionHandleDigest machine.Action = "HandleDigest"
	ActionHandleDelta  machine.Action = "HandleDelta"
	ActionPersist      machine.Action = "Persist"
)

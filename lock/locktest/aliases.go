package locktest

import (
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/lockmodel"
)

// These names are defined in package lockmodel, which fuzz targets can import
// without the rest of this package.

// Client is a client with one session, which wants one lock. See
// [lockmodel.Client].
type Client = lockmodel.Client

// Config describes what is explored: clients that want one lock, and their
// clocks. See [lockmodel.Config].
type Config = lockmodel.Config

// Ghost are the users of the clients, who may want anything at any time, and
// what was written to the file. See [lockmodel.Ghost].
type Ghost = lockmodel.Ghost

// Ask is a command of a client in flight to the table. See [lockmodel.Ask].
type Ask = lockmodel.Ask

// Told is the answer. See [lockmodel.Told].
type Told = lockmodel.Told

// Write is a write to the file that the lock protects. See [lockmodel.Write].
type Write = lockmodel.Write

// Written tells the application that the file was written. See
// [lockmodel.Written].
type Written = lockmodel.Written

// Codec decodes messages. See [lockmodel.Codec].
type Codec = lockmodel.Codec

// Wish is what a client's user wants. See [lockmodel.Wish].
type Wish = lockmodel.Wish

// Node is a client, and the service if it is the ServiceNode. See
// [lockmodel.Node].
type Node = lockmodel.Node

// Service is the table, behind a log that is taken to be reliable, and the file
// that the lock protects, behind its guard. See [lockmodel.Service].
type Service = lockmodel.Service

// System validates the configuration, and returns the system to explore.
func System(c Config) (*explore.System, error) {
	return lockmodel.System(c)
}

// Contention returns a system in which clients compete for two locks, as mutexes,
// read locks and semaphores. They make guarded calls even after a grant has ended.
func Contention(clients int) *explore.System {
	return lockmodel.Contention(clients)
}

// The wishes. See [lockmodel.Get].
const (
	Get    = lockmodel.Get
	Use    = lockmodel.Use
	Unlock = lockmodel.Unlock
)

// The names of the properties that always hold. See
// [lockmodel.OnlyTheHolderBelieves].
const (
	OnlyTheHolderBelieves = lockmodel.OnlyTheHolderBelieves
	NoLateWrite           = lockmodel.NoLateWrite
)

// The actions of the specification. See [lockmodel.ActionRecover].
const (
	ActionRecover     = lockmodel.ActionRecover
	ActionGet         = lockmodel.ActionGet
	ActionUse         = lockmodel.ActionUse
	ActionUnlock      = lockmodel.ActionUnlock
	ActionHandleAsk   = lockmodel.ActionHandleAsk
	ActionHandleTold  = lockmodel.ActionHandleTold
	ActionHandleWrite = lockmodel.ActionHandleWrite
)

// ServiceNode is the node with the service. It has a client too, as all nodes have.
const ServiceNode = lockmodel.ServiceNode

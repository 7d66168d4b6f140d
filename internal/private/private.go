// Package private lets Tenet's packages call unexported methods of each other,
// which keeps those out of the API.
package private

import "errors"

// ErrUsedID means that a host on an empty data directory does not start, because
// its peers have known its node ID with another directory.
var ErrUsedID = errors.New("the cluster has already used this node ID")

// The package that has a method stores it here during its initialization. A caller
// imports that package, and asserts the type once, in a variable of its own.
var (
	// HasMet is a method of host.Host.
	HasMet any
	// NeverJoined is a method of host.Host.
	NeverJoined any
	// Confront is a method of host.Host.
	Confront any
	// Fail is a method of host.Host.
	Fail any
	// Expiry is a method of host.Host.
	Expiry any
	// FirstToExpire is a method of transport.TLS.
	FirstToExpire any
	// Alone is a function of package host.
	Alone any
	// Recoveries is a function of package host.
	Recoveries any
	// Folders is a method of host.Host.
	Folders any
	// UnlistedPeers is a method of host.Host.
	UnlistedPeers any
	// StartRequest is a method of host.Runner.
	StartRequest any
	// AdmitMember is a method of detector.Prober.
	AdmitMember any
	// ForgetMember is a method of detector.Prober.
	ForgetMember any
	// Greeting is a function of package detector.
	Greeting any
	// SharedByGroups is a method of host.Host.
	SharedByGroups any
	// StatsOf is a method of transport.Transport.
	StatsOf any
	// SessionExpired is a method of rsm.Replica.
	SessionExpired any
	// SetAddresses is a method of replicated.Client.
	SetAddresses any
	// ReadsOneKey is a function of package kv.
	ReadsOneKey any
	// Diff is a method of kv.Frozen.
	Diff any
	// Sync is a method of kv.State.
	Sync any
	// EndSync is a method of kv.State.
	EndSync any
)

// Key is the parameter of a method that only Tenet's packages can implement.
type Key struct{}

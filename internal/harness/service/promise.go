package service

// Promise is one of the ten promises of docs/reference/contract.md.
type Promise string

// The promises.
const (
	Consistent  Promise = "consistent"
	OneCluster  Promise = "one cluster"
	Available   Promise = "available"
	SelfHealing Promise = "self-healing"
	Honest      Promise = "honest"
	OnTime      Promise = "on time"
	Graceful    Promise = "graceful"
	Overload    Promise = "overload"
	Bounded     Promise = "bounded"
	Operable    Promise = "operable"
)

// Promises lists them in the order of the manual.
var Promises = []Promise{Consistent, OneCluster, Available, SelfHealing, Honest, OnTime, Graceful, Overload, Bounded, Operable}

// The properties that several checkers name.
const (
	Linearizability  = "linearizability"
	NotAppliedIsTrue = `"not applied" is true`
	APIContract      = "the contract of the API"
	Liveness         = "liveness"
	DeadlinesHold    = "calls return at their deadlines"
)

// Package logmodel has the clients and the history variables with which the
// models of replicated logs are searched. Package logtest exports these names
// as its own. They are apart from it so that a fuzz target need not compile the
// linearizability checker, which only the simulations of logtest use.
package logmodel

// The names of the properties that both the models and the simulations have.
// Package logtest says what they mean.
const (
	LogOrder         = "log order"
	SomebodyLeads    = "somebody leads"
	EverybodyApplies = "everybody applies"
)

package replicated

import "github.com/tenet-go/tenet/rsm"

// The next commit gives these their bodies.

func (c Config) of(rsm.StateMachine) Config { return c }
func (n *Node) scrub()                      {}
func (n *Node) describe(*Status)            {}
func checkClientLimits(rsm.Limits) error    { return nil }
func reclaimed(o rsm.Outcome) rsm.Outcome   { return o }

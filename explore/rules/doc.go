// Package rules checks the steps of a protocol's code against the TLA+ rules
// whose safety is proved, for protocol authors.
//
// For each step of the code, the protocol names the rule applications that the
// step amounts to. The TLA+ engine executes them, which also maintains the
// history variables. The step is accepted if each application is a disjunct of
// Next, with arguments from the sets over which Next quantifies; each is
// enabled; and afterwards the rules' variables match the state of every node.
// So an accepted run is a behavior of the rules, and has the proved properties.
//
// # Use
//
// For a module with
//
//	Next == \E n \in Node, t \in Term : Vote(n, t) \/ Crash(n)
//
// a protocol writes:
//
//	tie := rules.Tie{
//		Files: spec.Files, Module: "vote/VoteRules.tla",
//		Bind: func(s *explore.System) *rules.Binding {
//			return &rules.Binding{
//				Constants: map[string]string{
//					"Node": rules.Value(s.Nodes).String(), "Term": "0..1000",
//				},
//				Apply: func(step *explore.Step) (all []rules.Application) {
//					for _, e := range step.Sends {
//						if m, ok := e.Message.(Vote); ok {
//							all = append(all, rules.Do("Vote", e.From, m.Term))
//						}
//					}
//					...
//				},
//				Project: func(n *explore.Node) rules.Fields {
//					return rules.Fields{"term": termOf(n)} // term[n.ID]
//				},
//			}
//		},
//	}
//
// It then lists the tie in evidence.Protocol.Rules: tenet verify, tenet mutants
// and evidencetest.Rules check it in the protocol's models and simulations.
// twopc/twopctest/rules.go is a complete example. Without package evidence, set
// explore.System.Monitor to the result of [Tie.Monitor], and call walk.Many or
// exhaustive.CheckMonitor.
//
// # The module
//
// It defines Init and Next. Next consists of disjunctions, \E over constant
// sets, definitions without parameters that have the same form, and calls of
// actions, which are the rules. Executing a rule does not enumerate Next's
// sets, so they may be large. Whatever a rule chooses should be one of its
// parameters: if it has several successors, the first is taken.
//
// # Limits
//
// An exhaustive search checks every transition of every state, but with the
// history of only the first path to that state: see exhaustive.CheckMonitor.
// A search with reductions checks only the transitions that it takes. The count
// of steps includes those that apply no rule. States of the rules are compared
// by 64-bit hashes.
//
// A guard reads all messages that were sent, not those that the node received.
// So a node that acts without the evidence is rejected only in a run in which
// the evidence does not exist.
//
// [Binding.Apply] and [Binding.Project] are trusted to report what the code
// did: an effect that neither of them mentions is not checked.
package rules

// Package audittest checks a protocol's replica audit, for Tenet's own tests.
// The audit must detect diverged replicas and raise no false alarms, which
// would stop a healthy node.
package audittest

import (
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
)

// Passes is the property that every message in flight passes the audit of its
// receiver, and that so does every probe. The machines must be
// machine.Auditors.
var Passes = explore.Property{Name: "messages pass the audit", Holds: func(w *explore.World) error {
	for i, inbox := range w.Inboxes {
		for j := range inbox.Len() {
			e := inbox.At(j)
			probe, err := audit(w.Nodes[i], e.From, e.Message)
			if probe != nil {
				sender := slices.IndexFunc(w.Nodes, func(n *explore.Node) bool { return n.ID == e.From })
				_, err = audit(w.Nodes[sender], e.To, probe)
			}
			if err != nil {
				return err
			}
		}
	}
	return nil
}}

func audit(n *explore.Node, from machine.NodeID, m machine.Message) (machine.Message, error) {
	if !n.Up() {
		return nil, nil
	}
	return n.Innermost().(machine.Auditor).Audit(from, m)
}

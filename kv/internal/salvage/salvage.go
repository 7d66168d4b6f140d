// Package salvage lets package kv/cluster decide when its eventual store gives up the
// data of silent nodes, which is not part of that store's public API.
package salvage

import "github.com/tenet-go/tenet/machine"

// Approver reports whether the data of some former owners may be given up. It may
// block for a limited time, and is called again after a refusal.
type Approver func(silent []machine.NodeID) bool

// SetApprover sets the Approver of a *group.Store. Package kv/eventual/group sets it.
var SetApprover func(store any, approve Approver)

package raft

import "github.com/tenet-go/tenet/machine"

// An empty AppendRequest is not a machine.Express: if it overtook entries, the
// follower would reject it, and the leader would send them again.

// Express implements machine.Express.
func (m Heartbeat) Express() (machine.Message, bool) { return m, true }

// Express implements machine.Express.
func (m HeartbeatResponse) Express() (machine.Message, bool) { return m, true }

// Express implements machine.Express.
func (m ReadRequest) Express() (machine.Message, bool) { return m, true }

// Express implements machine.Express.
func (m ReadResponse) Express() (machine.Message, bool) { return m, true }

// Express implements machine.Express. The request takes the place of a heartbeat,
// so a follower that got it late would lose its leader. It is also sent in order,
// because an AppendRequest that it has overtaken wakes the follower.
func (m SleepRequest) Express() (machine.Message, bool) { return m, false }

// Bulk implements machine.Bulk.
func (AppendRequest) Bulk() {}

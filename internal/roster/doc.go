// Package roster runs named nodes: nodes that all start with the same
// configuration, and join and leave their cluster by themselves. An init creates it.
//
// Nodes exchange cards, on which each describes itself. Two deterministic
// functions turn cards into decisions: clusterid.Decide tells a node to which
// cluster it belongs, and situation.steps tells a member how to change the
// membership. A [Service] makes those changes by consensus, so a wrong or stale
// card can delay a change, but cannot force a quorum.
//
// A service calls [Enter] before it opens its host, [Roster.Opened],
// [Roster.Arrive] and [Roster.CheckLog] before it starts a group, [Roster.Run] while
// it serves, and [Roster.Leave] before it stops. A removed node may have to call
// [Roster.HandOver] before it erases its data. The rules are specified in
// spec/clusterid and spec/roster.
package roster

// Package vr is a Viewstamped Replication state machine without I/O, for
// protocol authors; applications use [github.com/tenet-go/tenet/recovery],
// which runs it. It implements the replicated log contract of package replog.
//
// Views change as in Viewstamped Replication (Liskov and Cowling, "Viewstamped
// Replication Revisited", 2012, cited as VR). The [Strategy] decides how
// entries travel within a view, when they are committed and applied, and how
// reads are served. The chain is that of van Renesse and Schneider ("Chain
// Replication for Supporting High Throughput and Availability", 2004), with the
// reads of Terrace and Freedman ("Object Storage on CRAQ", 2009).
// [docs/internals/recovery.md] has the differences from the papers.
//
// Handlers are named after their actions in spec/recovery/Recovery.tla. The
// monitor is not in the spec. It affects a node only through ChangeView and
// Resign, which the spec allows at any time, so a false suspicion costs time
// but no data.
//
// # Limits
//
// Membership is fixed. A node that has lost its storage must not rejoin. Local
// reads in a chain rely on bounded clock drift: see [Config].
//
// [docs/internals/recovery.md]: https://github.com/tenet-go/tenet/blob/main/docs/internals/recovery.md
package vr

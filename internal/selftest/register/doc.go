// Package register is a small protocol that exercises the drivers and the
// machine contract, for Tenet's own tests. A primary writes a register to all
// its backups, and bugs can be switched on.
//
// The primary makes a write durable, and sends it then. A backup acknowledges a
// write that is durable. When all have acknowledged it, the primary answers its
// client. So an answered write survives every crash.
//
// The protocol has no reads and no change of primary: it is as small as
// possible, but it has records, batches in flight, timers, effects that wait
// for the disk, and recovery.
package register
